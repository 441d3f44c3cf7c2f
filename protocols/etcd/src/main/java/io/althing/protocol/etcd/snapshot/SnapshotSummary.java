package io.althing.protocol.etcd.snapshot;

import io.althing.format.bolt.BoltFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;

/// The summary of a snapshot file that `snapshot status` prints. The values are the same as etcd's
/// tool computes.
///
/// @param hash the CRC-32C of all bucket names, keys and values
/// @param revision the revision of the last change
/// @param totalKeys the number of keys in all buckets
/// @param totalBytes the size of the database, without the hash at its end
/// @param version the version of the database format; empty before etcd 3.6
public record SnapshotSummary(int hash, long revision, long totalKeys, long totalBytes, String version) {
    public static SnapshotSummary of(Path path) throws IOException {
        try (var file = BoltFile.open(path)) {
            var crc = new CRC32C();
            long revision = 0;
            long keys = 0;
            String version = "";
            var buckets = file.root().cursor();
            while (buckets.next()) {
                if (!buckets.isBucket()) {
                    throw new SnapshotException(
                            path + " is a bbolt file but not etcd's: it has a key outside of any bucket");
                }
                crc.update(buckets.key());
                boolean isKeys = Arrays.equals(buckets.key(), BucketNames.KEY);
                boolean isMeta = Arrays.equals(buckets.key(), BucketNames.META);
                var boltCursor = buckets.bucket().cursor();
                while (boltCursor.next()) {
                    crc.update(boltCursor.key());
                    crc.update(boltCursor.value());
                    keys++;
                    if (isKeys) {
                        revision = SnapshotReader.revisionKey(path, boltCursor.key())
                                .revision();
                    } else if (isMeta && Arrays.equals(boltCursor.key(), BucketNames.STORAGE_VERSION)) {
                        version = new String(boltCursor.value(), StandardCharsets.UTF_8);
                    }
                }
            }
            return new SnapshotSummary((int) crc.getValue(), revision, keys, file.sizeBytes(), version);
        }
    }
}
