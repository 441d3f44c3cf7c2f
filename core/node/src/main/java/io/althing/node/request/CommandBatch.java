package io.althing.node.request;

import io.althing.store.module.EntryTime;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// The commands of one member that share a log entry.
///
/// The layout, with sizes in bytes, is: version (1); time, origin, incarnation and batch id (8
/// each); the number of commands (4); and for each command its length (4) and its bytes. The
/// highest bit of a length is set if that command must not be applied before the previous command.
///
/// The version says which optional fields follow at the end. Version 3 has none. If the entry
/// announces a pending jump of the cluster time (see [EntryTime]), the version is higher by 1, and
/// the time and the size of that jump follow (8 each). From feature level 2 on, the version is
/// higher by a further 2, and the time since the previous entry comes last (8).
///
/// @param time the cluster time at which the leader appended the batch (see [ClusterClock]); 0
///     until then
/// @param origin the id of the member whose clients sent the commands
/// @param incarnation a random number that is new at each start of that member, so that it does not
///     mistake batches from before a restart for current ones
/// @param batchId a number that the origin has chosen to identify the batch
/// @param followers the positions of the commands that must not be applied before the previous
///     command; see [io.althing.store.module.ApplySupervisor#followsPrevious]
public record CommandBatch(
        EntryTime time, long origin, long incarnation, long batchId, List<ByteBuffer> commands, BitSet followers) {
    private static final byte VERSION = 3;
    private static final int WITH_STEP = 1;
    private static final int WITH_PASSED = 2;
    private static final int VERSION_MAX = VERSION + WITH_STEP + WITH_PASSED;
    private static final int STEP_BYTES = 2 * Long.BYTES;
    private static final int HEAD_BYTES = 1 + 4 * Long.BYTES + Integer.BYTES;
    private static final int COMMAND_HEAD_BYTES = Integer.BYTES;
    private static final int FOLLOWS = 1 << 31;

    static byte[] encode(long origin, long incarnation, long batchId, List<byte[]> commands) {
        return encode(origin, incarnation, batchId, commands, new BitSet());
    }

    static byte[] encode(long origin, long incarnation, long batchId, List<byte[]> commands, BitSet followers) {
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
        for (int i = 0; i < commands.size(); i++) {
            out.putInt(commands.get(i).length | (followers.get(i) ? FOLLOWS : 0))
                    .put(commands.get(i));
        }
        return out.array();
    }

    /// Encodes this batch with the command at `position` replaced.
    public byte[] encodeWith(int position, ByteBuffer command) {
        List<byte[]> all = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            all.add(bytesOf(i == position ? command : commands.get(i)));
        }
        return withTime(encode(origin, incarnation, batchId, all, followers), time);
    }

    /// Returns a copy of a whole command, whatever the position of its buffer is.
    static byte[] bytesOf(ByteBuffer command) {
        byte[] bytes = new byte[command.limit()];
        command.get(0, bytes);
        return bytes;
    }

    /// Returns a checksum that distinguishes this batch from other batches at the same log index,
    /// in other terms or clusters.
    public int check() {
        return Long.hashCode(incarnation + batchId + timeMillis());
    }

    /// Returns a copy of an encoded batch with the given time. The original must not change,
    /// because the log may hold it from an earlier term.
    static byte[] withTime(byte[] payload, long millis) {
        return ByteBuffer.wrap(payload.clone()).putLong(1, millis).array();
    }

    /// Returns a copy of an encoded batch with the given time, including any pending jump of the
    /// cluster time that it announces.
    static byte[] withTime(byte[] payload, EntryTime time) {
        int parts = (time.stepMillis() == 0 ? 0 : WITH_STEP) | (time.isMeasured() ? WITH_PASSED : 0);
        ByteBuffer out = ByteBuffer.allocate(payload.length + bytesOf(parts)).put(payload);
        if (time.stepMillis() != 0) {
            out.putLong(time.stepAtMillis()).putLong(time.stepMillis());
        }
        if (time.isMeasured()) {
            out.putLong(time.passedMillis());
        }
        return out.put(0, (byte) (VERSION + parts)).putLong(1, time.millis()).array();
    }

    private static int bytesOf(int parts) {
        return ((parts & WITH_STEP) == 0 ? 0 : STEP_BYTES) + ((parts & WITH_PASSED) == 0 ? 0 : Long.BYTES);
    }

    public long timeMillis() {
        return time.millis();
    }

    /// Returns the number of commands in an encoded batch.
    static int count(byte[] payload) {
        return ByteBuffer.wrap(payload).getInt(HEAD_BYTES - Integer.BYTES);
    }

    /// Decodes the payload of a log entry.
    ///
    /// @throws IllegalArgumentException if the bytes are not exactly one batch of a known version
    public static CommandBatch decode(byte[] payload) {
        ByteBuffer in = ByteBuffer.wrap(payload);
        if (in.remaining() < HEAD_BYTES) {
            throw new IllegalArgumentException("batch ends early: " + payload.length + " bytes");
        }
        byte version = in.get();
        if (version < VERSION || version > VERSION_MAX) {
            throw new IllegalArgumentException(
                    "batch of version " + version + "; this program reads version " + VERSION + " to " + VERSION_MAX);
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
        var followers = new BitSet(0);
        for (int i = 0; i < count; i++) {
            if (in.remaining() >= COMMAND_HEAD_BYTES && (in.getInt(in.position()) & FOLLOWS) != 0) {
                followers.set(i);
            }
            commands.add(slice(in));
        }
        EntryTime time = readTime(timeMillis, version - VERSION, in);
        if (in.hasRemaining()) {
            throw new IllegalArgumentException("batch has " + in.remaining() + " bytes too many");
        }
        return new CommandBatch(time, origin, incarnation, batchId, commands, followers);
    }

    private static EntryTime readTime(long timeMillis, int parts, ByteBuffer in) {
        if (in.remaining() < bytesOf(parts)) {
            throw new IllegalArgumentException("batch lacks a part of its time");
        }
        boolean hasStep = (parts & WITH_STEP) != 0;
        boolean hasPassed = (parts & WITH_PASSED) != 0;
        var time = new EntryTime(
                timeMillis,
                hasStep ? in.getLong() : 0,
                hasStep ? in.getLong() : 0,
                hasPassed ? in.getLong() : EntryTime.NOT_MEASURED);
        if ((hasStep && time.stepMillis() <= 0) || (hasPassed && time.passedMillis() < 0)) {
            throw new IllegalArgumentException("batch has an invalid time: " + time);
        }
        return time;
    }

    private static ByteBuffer slice(ByteBuffer in) {
        int length = in.remaining() < COMMAND_HEAD_BYTES ? -1 : in.getInt() & ~FOLLOWS;
        if (length < 0 || length > in.remaining()) {
            throw new IllegalArgumentException("command of length " + length + " in a batch");
        }
        ByteBuffer command = in.slice(in.position(), length);
        in.position(in.position() + length);
        return command;
    }
}
