package io.althing.store.account;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.SupersededVersion;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import java.util.BitSet;
import java.util.Comparator;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntPredicate;

/// Counts the bytes of the old versions that are still on this member's disk, by keyspace and by
/// user. Only the apply thread changes the counts, and any thread may read them.
///
/// Members delete compacted versions at different times, so the counts differ between them. They
/// may decide what a member proposes, but never the result of a command.
public final class OldVersions {
    /// The bytes that a version needs besides its key and value.
    private static final int OVERHEAD_BYTES = 32;

    private static final byte KEYSPACE_ROW = 'O';
    private static final byte ACCOUNT_ROW = 'U';

    /// The old versions of one user in one keyspace.
    private record Share(long account, int keyspace) {
        static final Comparator<Share> ORDER =
                Comparator.comparingLong(Share::account).thenComparingInt(Share::keyspace);
    }

    private final AtomicLongArray addedBytes = new AtomicLongArray(KeyspaceId.MAX + 1);
    private final AtomicLongArray removedBytes = new AtomicLongArray(KeyspaceId.MAX + 1);
    private final ConcurrentSkipListMap<Share, Long> bytesByShare = new ConcurrentSkipListMap<>(Share.ORDER);
    private final BitSet changedKeyspaces = new BitSet();

    /// The bytes that [#writeTo] has not yet added to [#bytesByShare].
    private final TreeMap<Share, long[]> changedShares = new TreeMap<>(Share.ORDER);

    /// Loads the counts that [#writeTo] has stored.
    public OldVersions(Engine engine) {
        try (var rows = engine.scan(Column.META, new byte[] {KEYSPACE_ROW}, new byte[] {KEYSPACE_ROW + 1})) {
            while (rows.next()) {
                var in = new ByteReader(rows.value());
                addedBytes.set(rows.key()[1] & 0xFF, in.readVarint());
                removedBytes.set(rows.key()[1] & 0xFF, in.readVarint());
            }
        }
        try (var rows = engine.scan(Column.META, new byte[] {ACCOUNT_ROW}, new byte[] {ACCOUNT_ROW + 1})) {
            while (rows.next()) {
                var key = new ByteReader(rows.key(), 1, rows.key().length);
                bytesByShare.put(new Share(key.readLong(), key.readByte()), new ByteReader(rows.value()).readVarint());
            }
        }
    }

    /// Returns the bytes with which a version counts.
    public static long bytesOf(SupersededVersion version) {
        return version.sizeBytes() + OVERHEAD_BYTES;
    }

    /// Counts a version that a change has superseded.
    public void add(int keyspace, SupersededVersion version) {
        if (version.revision() != 0) {
            addedBytes.addAndGet(keyspace, bytesOf(version));
            changed(keyspace, version.account(), bytesOf(version));
        }
    }

    /// Stops counting versions that are being deleted from the disk.
    public void remove(int keyspace, long account, long bytes) {
        removedBytes.addAndGet(keyspace, bytes);
        changed(keyspace, account, -bytes);
    }

    private void changed(int keyspace, long account, long bytes) {
        changedKeyspaces.set(keyspace);
        if (account != 0) {
            changedShares.computeIfAbsent(new Share(account, keyspace), _ -> new long[1])[0] += bytes;
        }
    }

    /// Adds the changed counts to the batch that also adds or deletes the versions.
    public void writeTo(Engine.Batch batch) {
        for (int number = changedKeyspaces.nextSetBit(0);
                number >= 0;
                number = changedKeyspaces.nextSetBit(number + 1)) {
            var row = new ByteWriter(20).writeVarint(addedBytes.get(number)).writeVarint(removedBytes.get(number));
            batch.put(Column.META, new byte[] {KEYSPACE_ROW, (byte) number}, row.toByteArray());
        }
        for (var changed : changedShares.entrySet()) {
            Share share = changed.getKey();
            byte[] key = new ByteWriter(10)
                    .writeByte(ACCOUNT_ROW)
                    .writeLong(share.account)
                    .writeByte(share.keyspace)
                    .toByteArray();
            long bytes = bytesByShare.getOrDefault(share, 0L) + changed.getValue()[0];
            if (bytes == 0) {
                bytesByShare.remove(share);
                batch.delete(Column.META, key);
            } else {
                bytesByShare.put(share, bytes);
                batch.put(
                        Column.META, key, new ByteWriter(10).writeVarint(bytes).toByteArray());
            }
        }
        changedKeyspaces.clear();
        changedShares.clear();
    }

    public long bytesOfKeyspace(int keyspace) {
        // Read the smaller total first, so that a concurrent change cannot make the difference negative.
        long removed = removedBytes.get(keyspace);
        return addedBytes.get(keyspace) - removed;
    }

    /// Returns the bytes of all versions that were ever superseded in a keyspace.
    public long bytesEverSuperseded(int keyspace) {
        return addedBytes.get(keyspace);
    }

    /// Returns the bytes of a user's old versions in the keyspaces that `isIncluded` accepts.
    public long bytesOfAccount(long account, IntPredicate isIncluded) {
        long sum = 0;
        for (var entry : bytesByShare
                .subMap(new Share(account, 0), new Share(account, KeyspaceId.MAX + 1))
                .entrySet()) {
            sum += isIncluded.test(entry.getKey().keyspace) ? entry.getValue() : 0;
        }
        return sum;
    }
}
