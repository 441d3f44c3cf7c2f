package io.althing.store.encoding;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.ChangeAuthor;
import io.althing.store.data.KeyValue;
import io.althing.store.data.SupersededVersion;
import io.althing.store.data.UnreadableDataException;
import io.althing.store.watch.KeyChange;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The decoded head of a row in the engine's changes column, which describes one change of one key.
/// A row holds first the change's position and its references to other changes, then the key's
/// metadata, and last the value. The *head* is everything before the value. From feature
/// level 2 on, the head can begin with a [ChangeAuthor].
///
/// Each version of a key links to the previous version. Every 64th version is a *milestone*, which
/// also links to the previous milestone. So a search for an old version can skip 64 versions at a
/// time.
///
/// @param isDelete whether the key was deleted. Then only `subRevision` and `previous` are
///     meaningful
/// @param subRevision the position of this change among the changes of its revision, in the order
///     in which they were made
/// @param previous the version of the key that this change superseded
/// @param milestone if this version is a milestone, the revision of the key's previous milestone;
///     otherwise, or if there is none, 0
/// @param account the [io.althing.store.auth.User#account] that the pair is charged to; 0 for none
/// @param stateBytes the offset in the row after the links to earlier versions. The state hash
///     covers the row from there on, because the links depend on what was compacted
/// @param headBytes the offset of the value in the row
public record ChangeRecord(
        boolean isDelete,
        int subRevision,
        SupersededVersion previous,
        long milestone,
        long account,
        long createRevision,
        long version,
        long lease,
        int valueBytes,
        int stateBytes,
        int headBytes) {
    /// The maximum size of a head: an author with its mark and length, one byte for the kind, an
    /// account, two varints of type `int`, and eight varints of type `long`.
    public static final int MAX_HEAD_BYTES = 2 + ChangeAuthor.BYTES_MAX + 1 + Long.BYTES + 2 * 5 + 8 * 10;

    private static final int PUT = 0;
    private static final int DELETE = 1;
    private static final int CHARGED_PUT = 2;
    private static final int AUTHOR = 3;

    public long previousRevision() {
        return previous.revision();
    }

    public static byte[] deletion(int place, SupersededVersion previous, Bytes author, ByteWriter scratch) {
        previous.write(begin(author, scratch).writeByte(DELETE).writeVarint(place));
        return scratch.toByteArray();
    }

    /// Encodes the row for a put, using the caller's scratch buffer.
    public static byte[] put(KeyChange change, int place, long milestone, Bytes author, ByteWriter scratch) {
        KeyValue pair = change.pair();
        if (change.account() == 0) {
            begin(author, scratch).writeByte(PUT);
        } else {
            begin(author, scratch).writeByte(CHARGED_PUT).writeLong(change.account());
        }
        change.previous().write(scratch.writeVarint(place));
        return scratch.writeVarint(milestone)
                .writeVarint(pair.createRevision())
                .writeVarint(pair.version())
                .writeVarint(pair.lease())
                .writeVarint(pair.value().length())
                .toByteArrayWith(pair.value().array());
    }

    private static ByteWriter begin(Bytes author, ByteWriter scratch) {
        scratch.clear();
        return author.isEmpty()
                ? scratch
                : scratch.writeByte(AUTHOR).writeByte(author.length()).writeRaw(author.array());
    }

    /// Returns the author in the head of a row, or null if the row has none.
    public static @Nullable ChangeAuthor decodeAuthor(byte[] record) {
        var in = new ByteReader(record);
        if (in.readByte() != AUTHOR) {
            return null;
        }
        in.skip(1);
        return ChangeAuthor.read(in);
    }

    /// Decodes the head of a row. `record` need not include the value.
    public static ChangeRecord decodeHead(byte[] record) {
        var in = new ByteReader(record);
        int kind = in.readByte();
        if (kind == AUTHOR) {
            in.skip(in.readByte());
            kind = in.readByte();
        }
        if (kind != PUT && kind != DELETE && kind != CHARGED_PUT) {
            throw new UnreadableDataException("unknown kind of change: " + kind);
        }
        long account = kind == CHARGED_PUT ? in.readLong() : 0;
        int place = (int) in.readVarint();
        var previous = SupersededVersion.read(in);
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

    /// Returns the key-value pair that this head describes, with an empty value.
    public KeyValue withoutValue(Bytes key, long modRevision) {
        return new KeyValue(key, createRevision, modRevision, version, Bytes.EMPTY, lease);
    }

    /// Returns the key-value pair, with the value taken from `record`, which must be the whole row.
    public KeyValue pair(Bytes key, long modRevision, byte[] record) {
        return withValue(key, modRevision, Arrays.copyOfRange(record, headBytes, record.length));
    }

    /// Returns the key-value pair, with a value that was read separately.
    public KeyValue withValue(Bytes key, long modRevision, byte[] value) {
        if (value.length != valueBytes) {
            throw new UnreadableDataException("a value of " + value.length + " bytes should have " + valueBytes
                    + ": the engine's files are damaged");
        }
        return new KeyValue(key, createRevision, modRevision, version, Bytes.wrap(value), lease);
    }
}
