package io.althing.store.encoding;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import java.util.Arrays;

/// The entry for one current key in the index checkpoint, which is the copy of the index on disk.
/// Entries are stored in pages.
///
/// @param pair the key and its metadata, without the value
/// @param milestone the revision of the key's last milestone before this version; see
///     [ChangeRecord]
/// @param account the [io.althing.store.auth.User#account] that the key is charged to; 0 for none
public record IndexRecord(int keyspace, KeyValue pair, int valueBytes, long milestone, long account) {
    private static final int PAGE = 0;
    private static final int GONE = 1;

    /// A marker which says that an account follows. It stands where the create revision is
    /// expected, which is never 0.
    private static final long CHARGED = 0;

    /// Returns the row key at which the pages of the checkpoint for this revision begin.
    public static byte[] pagesFrom(long revision) {
        return new ByteWriter(1 + Long.BYTES)
                .writeByte(PAGE)
                .writeLong(revision)
                .toByteArray();
    }

    /// Returns the row key of one page of a checkpoint.
    ///
    /// @param number the number of the page, counted from 0
    public static byte[] pageKey(long revision, int number) {
        return new ByteWriter(1 + 2 * Long.BYTES)
                .writeByte(PAGE)
                .writeLong(revision)
                .writeLong(number)
                .toByteArray();
    }

    /// Returns the key of the row which notes that a key was deleted after the checkpoint. Such a
    /// row is written when compaction removes the original record of the deletion.
    ///
    /// @param change the [ChangeKey] of the deletion, or a prefix of such keys to get the bound of
    ///     a scan
    public static byte[] deletedKey(byte[] change) {
        return new ByteWriter(1 + change.length)
                .writeByte(GONE)
                .writeRaw(change)
                .toByteArray();
    }

    /// Extracts the [ChangeKey] from a row key that [#deletedKey] has built.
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
