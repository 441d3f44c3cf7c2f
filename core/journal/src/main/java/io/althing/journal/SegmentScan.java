package io.althing.journal;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of reading a segment from front to back.
///
/// @param batches the complete batches, in order
/// @param end the offset at which the last complete batch ends
/// @param syncedEnd the highest offset that any complete batch records as synced
/// @param damage the offset of the first record that is neither valid nor empty; -1 if there is
///     none
/// @param syncedEndAfterDamage the offset that a batch after the damage records as synced; -1 if
///     there is no such batch
/// @param chain the checksum of the last record of the last complete batch
record SegmentScan(List<Batch> batches, int end, int syncedEnd, int damage, long syncedEndAfterDamage, int chain) {
    /// A complete batch.
    ///
    /// @param end the offset at which the batch ends
    /// @param chain the checksum of the batch's last record
    record Batch(int end, int chain, List<Located> records) {}

    /// A record with its offset in the segment.
    ///
    /// @param chainBefore the checksum of the previous record
    record Located(int offset, int chainBefore, JournalRecord record) {}

    /// Returns whether the damage lies in data that had been synced. It must then not be dropped
    /// like an incomplete last write.
    boolean isAcknowledgedDataDamaged() {
        return damage >= 0 && syncedEndAfterDamage > end;
    }

    /// Scans a segment, header included, up to the buffer's limit.
    static SegmentScan of(ByteBuffer bytes, SegmentHeader header, int recordMaxBytes) {
        return new Scanner(bytes, header, recordMaxBytes).scan();
    }

    private static final class Scanner {
        private final ByteBuffer bytes;
        private final SegmentHeader header;
        private final int recordMaxBytes;
        private final JournalRecord.Checksum checksum = new JournalRecord.Checksum();
        private final List<Batch> batches = new ArrayList<>();
        private int at = SegmentHeader.BYTES;
        private int chain;
        private int end = SegmentHeader.BYTES;
        private int endChain;
        private int syncedEnd = SegmentHeader.BYTES;

        Scanner(ByteBuffer bytes, SegmentHeader header, int recordMaxBytes) {
            this.bytes = bytes;
            this.header = header;
            this.recordMaxBytes = recordMaxBytes;
            this.chain = header.chain();
            this.endChain = chain;
        }

        SegmentScan scan() {
            while (!isEmptyHere()) {
                Batch batch = batch();
                if (batch == null) {
                    return damaged();
                }
                batches.add(batch);
                end = at;
                endChain = chain;
            }
            return new SegmentScan(batches, end, syncedEnd, -1, -1, endChain);
        }

        /// Returns whether the data ends here: the next length field is zero, or there is no space
        /// for one.
        private boolean isEmptyHere() {
            return bytes.limit() - at < Integer.BYTES || bytes.getInt(at) == 0;
        }

        private @Nullable Batch batch() {
            int begin = at;
            JournalRecord first = next();
            boolean isHeader = first != null
                    && first.kind() == RecordKind.BATCH
                    && first.payload().length == BatchHeader.PAYLOAD_BYTES;
            if (first == null || !isHeader) {
                at = begin;
                return null;
            }
            BatchHeader batchHeader = BatchHeader.decode(first.payload());
            int batchEnd = at + batchHeader.bytes();
            List<Located> records = new ArrayList<>();
            while (at < batchEnd) {
                int offset = at;
                int chainBefore = chain;
                JournalRecord record = next();
                if (record == null || at > batchEnd) {
                    at = offset;
                    return null;
                }
                records.add(new Located(offset, chainBefore, record));
            }
            syncedEnd = Math.max(syncedEnd, (int) Math.min(batchHeader.durableThrough(), begin));
            return new Batch(at, chain, records);
        }

        private @Nullable JournalRecord next() {
            JournalRecord record =
                    JournalRecord.decode(bytes, at, checksum, chain, header.segment(), at, recordMaxBytes);
            if (record != null) {
                at += record.sizeBytes();
                chain = record.checksum();
            }
            return record;
        }

        private SegmentScan damaged() {
            int damage = at;
            long syncedEndAfterDamage = -1;
            // Search for a later batch that records the damaged place as synced. Skip the damaged batch's own
            // header, because a header describes only the data before it.
            for (BatchHeader.Found later = BatchHeader.find(bytes, end + 1, header.segment());
                    later != null && syncedEndAfterDamage <= end;
                    later = BatchHeader.find(bytes, later.offset() + 1, header.segment())) {
                syncedEndAfterDamage =
                        Math.max(syncedEndAfterDamage, later.header().durableThrough());
            }
            return new SegmentScan(batches, end, syncedEnd, damage, syncedEndAfterDamage, endChain);
        }
    }
}
