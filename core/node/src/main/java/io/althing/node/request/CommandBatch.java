package io.althing.node.request;

import io.althing.store.module.EntryTime;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Commands of one member that share a log entry.
///
/// Layout: version (1 byte), time, origin, incarnation, batch id (8 bytes each),
/// count (4), then per command its length (4) and bytes. Version 4 is for
/// a time that announces a step: when it is taken and its size follow at the end (8 bytes each).
///
/// @param time when the leader appended it: see [ClusterClock]; 0 on its way to the leader
/// @param origin the member whose clients sent them
/// @param incarnation drawn at random at each start of that member, so that it does not mistake
///     batches from before a restart for its current ones
/// @param batchId chosen by the origin
public record CommandBatch(EntryTime time, long origin, long incarnation, long batchId, List<ByteBuffer> commands) {
    private static final byte VERSION = 3;
    private static final byte VERSION_WITH_STEP = 4;
    private static final int STEP_BYTES = 2 * Long.BYTES;
    private static final int HEAD_BYTES = 1 + 4 * Long.BYTES + Integer.BYTES;
    private static final int COMMAND_HEAD_BYTES = Integer.BYTES;

    static byte[] encode(long origin, long incarnation, long batchId, List<byte[]> commands) {
        int sizeBytes = HEAD_BYTES;
        for (byte[] command : commands) {
            sizeBytes += COMMAND_HEAD_BYTES + command.length;
        }
        ByteBuffer out = ByteBuffer.allocate(sizeBytes);
        out.put(VERSION)
                .putLong(0)
                .putLong(origin)
                .putLong(incarnation)
                .putLong(batchId)
                .putInt(commands.size());
        for (byte[] command : commands) {
            out.putInt(command.length).put(command);
        }
        return out.array();
    }

    /// Returns this batch with another command at a position.
    public byte[] encodeWith(int position, ByteBuffer command) {
        List<byte[]> all = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            ByteBuffer each = i == position ? command : commands.get(i);
            all.add(new byte[each.limit()]);
            each.get(0, all.getLast());
        }
        return withTime(encode(origin, incarnation, batchId, all), time);
    }

    /// Tells this batch from others at the same index, in other terms or clusters.
    public int check() {
        return Long.hashCode(incarnation + batchId + timeMillis());
    }

    /// Returns a copy of an encoded batch that has a time. The original stays as it is: the log may have it,
    /// from an earlier term.
    static byte[] withTime(byte[] payload, long millis) {
        return ByteBuffer.wrap(payload.clone()).putLong(1, millis).array();
    }

    /// As before, for a time that may announce a step.
    static byte[] withTime(byte[] payload, EntryTime time) {
        if (time.stepMillis() == 0) {
            return withTime(payload, time.millis());
        }
        return ByteBuffer.allocate(payload.length + STEP_BYTES)
                .put(payload)
                .putLong(time.stepAtMillis())
                .putLong(time.stepMillis())
                .put(0, VERSION_WITH_STEP)
                .putLong(1, time.millis())
                .array();
    }

    public long timeMillis() {
        return time.millis();
    }

    /// Returns the number of commands in an encoded batch.
    static int count(byte[] payload) {
        return ByteBuffer.wrap(payload).getInt(HEAD_BYTES - Integer.BYTES);
    }

    /// @throws IllegalArgumentException if the bytes are not exactly one batch of a known version
    public static CommandBatch decode(byte[] payload) {
        ByteBuffer in = ByteBuffer.wrap(payload);
        if (in.remaining() < HEAD_BYTES) {
            throw new IllegalArgumentException("batch ends early: " + payload.length + " bytes");
        }
        byte version = in.get();
        if (version != VERSION && version != VERSION_WITH_STEP) {
            throw new IllegalArgumentException("batch of version " + version + "; this program reads version " + VERSION
                    + " or " + VERSION_WITH_STEP);
        }
        long timeMillis = in.getLong();
        long origin = in.getLong();
        long incarnation = in.getLong();
        long batchId = in.getLong();
        int count = in.getInt();
        if (count < 0 || count > in.remaining() / COMMAND_HEAD_BYTES) {
            throw new IllegalArgumentException("invalid number of commands in a batch: " + count);
        }
        List<ByteBuffer> commands = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            commands.add(slice(in));
        }
        EntryTime time = version == VERSION ? EntryTime.of(timeMillis) : withStep(timeMillis, in);
        if (in.hasRemaining()) {
            throw new IllegalArgumentException("batch has " + in.remaining() + " bytes too many");
        }
        return new CommandBatch(time, origin, incarnation, batchId, commands);
    }

    private static EntryTime withStep(long timeMillis, ByteBuffer in) {
        var time = in.remaining() < STEP_BYTES ? null : new EntryTime(timeMillis, in.getLong(), in.getLong());
        if (time == null || time.stepMillis() <= 0) {
            throw new IllegalArgumentException("batch lacks the step of its time");
        }
        return time;
    }

    private static ByteBuffer slice(ByteBuffer in) {
        int length = in.remaining() < COMMAND_HEAD_BYTES ? -1 : in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new IllegalArgumentException("command of length " + length + " in a batch");
        }
        ByteBuffer command = in.slice(in.position(), length);
        in.position(in.position() + length);
        return command;
    }
}
