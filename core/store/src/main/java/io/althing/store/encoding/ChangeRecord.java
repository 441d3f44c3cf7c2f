package io.althing.store.encoding;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.data.UnreadableDataException;
import io.althing.store.watch.KeyChange;
import java.util.Arrays;

/// A record of the changes column: one change of a key. First its place and references to other
/// changes, then the state of the key, and its value last.
///
/// @param isDelete whether the key was deleted; then only place and previous revision are used
/// @param subRevision position among the changes of its revision, in the order in which they were
///     made
/// @param previousRevision the key's version that this change superseded; 0 if there was none
/// @param milestone the milestone before this one; 0 for none, and for versions that are no
///     milestones
/// @param account the [io.althing.store.auth.User#account] that the pair is charged to; 0 for none
/// @param stateBytes offset of the part that does not depend on compaction
/// @param headBytes offset of the value
public record ChangeRecord(
        boolean isDelete,
        int subRevision,
        long previousRevision,
        long milestone,
        long account,
        long createRevision,
        long version,
        long lease,
        int valueBytes,
        int stateBytes,
        int headBytes) {
    /// No head is longer: a flag byte, an account, two varints for sizes and six for longer numbers.
    public static final int MAX_HEAD_BYTES = 1 + Long.BYTES + 2 * 5 + 6 * 10;

    private static final int PUT = 0;
    private static final int DELETE = 1;
    private static final int CHARGED_PUT = 2;

    public static byte[] deletion(int place, long previousRevision, ByteWriter scratch) {
        return scratch.clear()
                .writeByte(DELETE)
                .writeVarint(place)
                .writeVarint(previousRevision)
                .toByteArray();
    }

    /// Encodes a pair, with the caller's scratch buffer.
    public static byte[] put(KeyChange change, int place, long milestone, ByteWriter scratch) {
        KeyValue pair = change.pair();
        if (change.account() == 0) {
            scratch.clear().writeByte(PUT);
        } else {
            scratch.clear().writeByte(CHARGED_PUT).writeLong(change.account());
        }
        return scratch.writeVarint(place)
                .writeVarint(change.previousRevision())
                .writeVarint(milestone)
                .writeVarint(pair.createRevision())
                .writeVarint(pair.version())
                .writeVarint(pair.lease())
                .writeVarint(pair.value().length())
                .writeRaw(pair.value().array())
                .toByteArray();
    }

    /// Reads the head; `record` may be cut off after it.
    public static ChangeRecord decodeHead(byte[] record) {
        var in = new ByteReader(record);
        int kind = in.readByte();
        if (kind != PUT && kind != DELETE && kind != CHARGED_PUT) {
            throw new UnreadableDataException("unknown kind of change: " + kind);
        }
        long account = kind == CHARGED_PUT ? in.readLong() : 0;
        int place = (int) in.readVarint();
        long previous = in.readVarint();
        if (kind == DELETE) {
            return new ChangeRecord(true, place, previous, 0, 0, 0, 0, 0, 0, in.position(), in.position());
        }
        long milestone = in.readVarint();
        int stateBytes = in.position();
        long create = in.readVarint();
        long version = in.readVarint();
        long lease = in.readVarint();
        int valueBytes = (int) in.readVarint();
        return new ChangeRecord(
                false,
                place,
                previous,
                milestone,
                account,
                create,
                version,
                lease,
                valueBytes,
                stateBytes,
                in.position());
    }

    /// The pair without its value.
    public KeyValue withoutValue(Bytes key, long modRevision) {
        return new KeyValue(key, createRevision, modRevision, version, Bytes.EMPTY, lease);
    }

    /// The pair with its value, which follows this head in the whole record.
    public KeyValue pair(Bytes key, long modRevision, byte[] record) {
        return withValue(key, modRevision, Arrays.copyOfRange(record, headBytes, record.length));
    }

    /// The pair with a value that was read separately.
    public KeyValue withValue(Bytes key, long modRevision, byte[] value) {
        if (value.length != valueBytes) {
            throw new UnreadableDataException("a value of " + value.length + " bytes should have " + valueBytes
                    + ": the engine's files are damaged");
        }
        return new KeyValue(key, createRevision, modRevision, version, Bytes.wrap(value), lease);
    }
}
