package io.althing.store.encoding;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import java.util.Arrays;

/// One current key in a page of the index checkpoint.
///
/// @param pair the pair without its value
/// @param milestone the last milestone before this version
/// @param account the [io.althing.store.auth.User#account] that the key is charged to; 0 for none
public record IndexRecord(int keyspace, KeyValue pair, int valueBytes, long milestone, long account) {
    private static final int PAGE = 0;
    private static final int GONE = 1;

    /// Precedes an account, in the place of the revision of creation, which is never 0.
    private static final long CHARGED = 0;

    /// Returns the first possible key of the pages of a checkpoint.
    public static byte[] pagesFrom(long revision) {
        return new ByteWriter(1 + Long.BYTES)
                .writeByte(PAGE)
                .writeLong(revision)
                .toByteArray();
    }

    /// @param number counted from 0 on
    public static byte[] pageKey(long revision, int number) {
        return new ByteWriter(1 + 2 * Long.BYTES)
                .writeByte(PAGE)
                .writeLong(revision)
                .writeLong(number)
                .toByteArray();
    }

    /// Returns the key of the record that a key was deleted since the checkpoint, for a change that
    /// compaction deletes.
    ///
    /// @param change its [ChangeKey], or the beginning of a range of them
    public static byte[] deletedKey(byte[] change) {
        return new ByteWriter(1 + change.length)
                .writeByte(GONE)
                .writeRaw(change)
                .toByteArray();
    }

    /// Returns the [ChangeKey] in such a record.
    public static byte[] deletedChange(byte[] encoded) {
        return Arrays.copyOfRange(encoded, 1, encoded.length);
    }

    public void write(ByteWriter out) {
        out.writeByte(keyspace).writeBytes(pair.key());
        if (account != 0) {
            out.writeVarint(CHARGED).writeLong(account);
        }
        out.writeVarint(pair.createRevision())
                .writeVarint(pair.modRevision())
                .writeVarint(pair.version())
                .writeVarint(pair.lease())
                .writeVarint(valueBytes)
                .writeVarint(milestone);
    }

    public static IndexRecord read(ByteReader in) {
        int keyspace = in.readByte();
        var key = in.readBytes();
        long create = in.readVarint();
        long account = 0;
        if (create == CHARGED) {
            account = in.readLong();
            create = in.readVarint();
        }
        long mod = in.readVarint();
        long version = in.readVarint();
        long lease = in.readVarint();
        int valueBytes = (int) in.readVarint();
        return new IndexRecord(
                keyspace,
                new KeyValue(key, create, mod, version, Bytes.EMPTY, lease),
                valueBytes,
                in.readVarint(),
                account);
    }
}
