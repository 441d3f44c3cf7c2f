package io.althing.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the batches of a segment from front to back. It holds one batch in the heap at a time, so
/// the size of the segment does not matter. Not thread-safe.
final class SegmentScan {
    /// How much is read at once, unless a record is longer.
    private static final int WINDOW_BYTES = 256 << 10;

    private static final ByteBuffer ZEROS = ByteBuffer.allocate(4 << 10);

    /// The bytes of a segment, header included.
    interface Source {
        void read(ByteBuffer into, long position) throws IOException;
    }

    /// A complete batch.
    ///
    /// @param end the offset at which the batch ends
    /// @param chain the checksum of the batch's last record
    /// @param syncedEnd the offset up to which the segment was synced when the batch was written
    record Batch(int end, int chain, long syncedEnd, List<Located> records) {}

    /// A record with its offset in the segment.
    ///
    /// @param chainBefore the checksum of the previous record
    record Located(int offset, int chainBefore, JournalRecord record) {}

    private final Source source;
    private final int sizeBytes;
    private final long segment;
    private final int recordMaxBytes;
    private final JournalRecord.Checksum checksum = new JournalRecord.Checksum();
    private ByteBuffer window = ByteBuffer.allocate(0);
    private int windowAt;
    private int end = SegmentHeader.BYTES;
    private int chain;
    private int dataEnd = -1;

    /// The record at [#end] after [#skipDamage], where the chain of checksums cannot confirm it.
    private @Nullable JournalRecord headerAfterDamage;

    /// Prepares to read the first `sizeBytes` of a segment.
    ///
    /// @param chain the checksum with which the segment's chain starts
    SegmentScan(Source source, long sizeBytes, long segment, int chain, int recordMaxBytes) {
        this.source = source;
        this.sizeBytes = (int) Math.min(sizeBytes, Integer.MAX_VALUE);
        this.segment = segment;
        this.recordMaxBytes = recordMaxBytes;
        this.chain = chain;
    }

    static SegmentScan of(byte[] content, SegmentHeader header, int recordMaxBytes) {
        Source source = (into, position) -> into.put(content, (int) position, into.remaining());
        return new SegmentScan(source, content.length, header.segment(), header.chain(), recordMaxBytes);
    }

    /// Returns the offset at which the last returned batch ends.
    int end() {
        return end;
    }

    /// Returns the checksum of the record before [#end].
    int chain() {
        return chain;
    }

    /// Returns the batch at [#end], or null if there is no complete and intact batch.
    @Nullable
    Batch next() throws IOException {
        JournalRecord record = headerAfterDamage != null ? headerAfterDamage : recordAt(end, chain);
        headerAfterDamage = null;
        if (record == null || record.kind() != RecordKind.BATCH || record.sizeBytes() != BatchHeader.RECORD_BYTES) {
            return null;
        }
        BatchHeader header = BatchHeader.decode(record.payload());
        int at = end + record.sizeBytes();
        long batchEnd = (long) at + header.bytes();
        List<Located> records = new ArrayList<>();
        while (at < batchEnd) {
            int chainBefore = record.checksum();
            record = recordAt(at, chainBefore);
            if (record == null || at + record.sizeBytes() > batchEnd) {
                return null;
            }
            records.add(new Located(at, chainBefore, record));
            at += record.sizeBytes();
        }
        Batch batch = new Batch(at, record.checksum(), Math.min(header.durableThrough(), end), records);
        end = at;
        chain = batch.chain;
        return batch;
    }

    /// Continues at the next batch header after the damaged batch at [#end], and returns that
    /// header. Returns null if there is none.
    @Nullable
    BatchHeader skipDamage() throws IOException {
        int step = WINDOW_BYTES - BatchHeader.RECORD_BYTES;
        for (long from = end + 1L; from < dataEnd(); from += step) {
            BatchHeader.Found found = BatchHeader.find(bytes((int) from, WINDOW_BYTES), (int) from, segment);
            if (found != null) {
                end = found.offset();
                int stored = bytes(end, BatchHeader.RECORD_BYTES).getInt(BatchHeader.RECORD_BYTES - Integer.BYTES);
                headerAfterDamage =
                        new JournalRecord(RecordKind.BATCH, 0, 0, found.header().encode(segment, end), stored);
                return found.header();
            }
        }
        return null;
    }

    /// Returns the offset after the last byte that is not zero, and at least [#end].
    int dataEnd() throws IOException {
        for (int to = sizeBytes; dataEnd < 0 && to > end; to -= WINDOW_BYTES) {
            int from = Math.max(end, to - WINDOW_BYTES);
            int length = lengthWithoutZeros(bytes(from, to - from));
            dataEnd = length > 0 ? from + length : -1;
        }
        return Math.max(dataEnd, end);
    }

    private static int lengthWithoutZeros(ByteBuffer bytes) {
        int length = bytes.limit();
        int page = ZEROS.capacity();
        while (length >= page && bytes.slice(length - page, page).equals(ZEROS)) {
            length -= page;
        }
        while (length > 0 && bytes.get(length - 1) == 0) {
            length--;
        }
        return length;
    }

    private @Nullable JournalRecord recordAt(int at, int chainBefore) throws IOException {
        if (sizeBytes - at < JournalRecord.OVERHEAD_BYTES) {
            return null;
        }
        int length = bytes(at, Integer.BYTES).getInt(0);
        return length < 0 || length > recordMaxBytes
                ? null
                : JournalRecord.decode(bytes(at, length), 0, checksum, chainBefore, segment, at, recordMaxBytes);
    }

    /// Returns the bytes from `at` on; fewer than wanted at the end of the segment. They are valid
    /// until the next call.
    private ByteBuffer bytes(int at, int wanted) throws IOException {
        int length = Math.min(wanted, sizeBytes - at);
        if (at < windowAt || at + length > windowAt + window.limit()) {
            int readBytes = Math.min(Math.max(length, WINDOW_BYTES), sizeBytes - at);
            if (window.capacity() < readBytes) {
                window = ByteBuffer.allocate(readBytes);
            }
            source.read(window.clear().limit(readBytes), at);
            windowAt = at;
        }
        return window.slice(at - windowAt, length);
    }
}
