package io.althing.journal;

import io.althing.journal.disk.Disk;
import io.althing.journal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Appends batches to the newest segment, each with a single write. The space is normally filled
/// with zeros beforehand, so that a sync need not update the file's metadata.
final class SegmentWriter {
    private static final int PREALLOCATE_MIN = 256 << 10;
    private static final int PREALLOCATE_MAX = 4 << 20;

    /// A buffer larger than this is not kept for the next batch.
    private static final int BUFFER_KEPT_MAX = 8 << 20;

    /// If the average batch of a segment is at least this large, the file is not filled with zeros
    /// in advance. For large batches, writing the zeros would take longer than the updates of file
    /// metadata that they save.
    private static final int LARGE_BATCH_BYTES = 256 << 10;

    private final Disk disk;
    private final Path directory;
    private final JournalIdentity identity;
    private final RecordListener recordListener;
    private final JournalRecord.Checksum checksum = new JournalRecord.Checksum();
    private ByteBuffer buffer = ByteBuffer.allocateDirect(PREALLOCATE_MIN);
    private JournalSegment journalSegment;
    private int chain;
    private long end;
    private long durable;
    private long allocated;
    private long nextAllocation;
    private long batches;
    private int segmentBatches;
    private @Nullable SegmentPreallocator segmentPreallocator;
    private boolean isNextPrepared;

    /// Notified of the location of each written record.
    interface RecordListener {
        /// Called after a record has been written.
        ///
        /// @param chainBefore the checksum of the previous record
        void written(PendingRecord pendingRecord, JournalSegment journalSegment, int offset, int chainBefore);
    }

    /// Creates a segment with its first batch. Both are durable when this returns.
    ///
    /// @param header the header of the new segment, which links it to the previous one
    /// @param opening the records of the first batch
    SegmentWriter(
            Disk disk,
            Path directory,
            JournalIdentity identity,
            RecordListener recordListener,
            SegmentHeader header,
            List<PendingRecord> opening)
            throws IOException {
        this.disk = disk;
        this.directory = directory;
        this.identity = identity;
        this.recordListener = recordListener;
        this.journalSegment = create(header, opening);
    }

    JournalSegment segment() {
        return journalSegment;
    }

    long end() {
        return end;
    }

    /// Sets the preallocator that prepares the next segment's file while the current segment fills.
    void prepareWith(SegmentPreallocator next) {
        segmentPreallocator = next;
    }

    /// Ends this segment and continues in a new one, which starts with this batch.
    void roll(List<PendingRecord> opening) throws IOException {
        sync();
        journalSegment = create(new SegmentHeader(identity, journalSegment.number() + 1, end, chain), opening);
    }

    private JournalSegment create(SegmentHeader header, List<PendingRecord> opening) throws IOException {
        Path path = directory.resolve(JournalSegment.name(header.segment()));
        SegmentPreallocator.Prepared prepared = segmentPreallocator == null ? null : segmentPreallocator.take();
        if (prepared == null) {
            Path fresh = directory.resolve(JournalSegment.name(header.segment()) + ".new");
            prepared = new SegmentPreallocator.Prepared(fresh, open(fresh), 0);
        }
        JournalSegment created = new JournalSegment(header.segment(), path, prepared.file());
        journalSegment = created;
        created.file().write(header.encode(), 0);
        chain = header.chain();
        end = SegmentHeader.BYTES;
        durable = end;
        allocated = Math.max(end, prepared.sizeBytes());
        nextAllocation = PREALLOCATE_MIN;
        isNextPrepared = false;
        segmentBatches = 0;
        append(opening);
        sync();
        disk.rename(prepared.path(), path);
        disk.syncDirectory(directory);
        return created;
    }

    private DiskFile open(Path temporary) throws IOException {
        if (disk.exists(temporary)) {
            disk.delete(temporary);
        }
        return disk.open(temporary, Disk.Open.CREATE);
    }

    /// Appends one batch, which is durable only after [#sync].
    void append(List<PendingRecord> pendingRecords) throws IOException {
        int bytes = 0;
        for (PendingRecord pendingRecord : pendingRecords) {
            bytes = Math.addExact(bytes, pendingRecord.sizeBytes());
        }
        ByteBuffer out = bufferFor(BatchHeader.RECORD_BYTES + bytes);
        byte[] batchHeader = new BatchHeader(++batches, bytes, durable).encode(journalSegment.number(), end);
        chain = JournalRecord.encode(
                out,
                checksum,
                chain,
                journalSegment.number(),
                end,
                new PendingRecord(RecordKind.BATCH, 0, 0, batchHeader));
        int[] offsets = new int[pendingRecords.size()];
        int[] chainsBefore = new int[pendingRecords.size()];
        for (int i = 0; i < offsets.length; i++) {
            offsets[i] = (int) end + out.position();
            chainsBefore[i] = chain;
            chain = JournalRecord.encode(
                    out, checksum, chain, journalSegment.number(), offsets[i], pendingRecords.get(i));
        }
        out.flip();
        int sizeBytes = out.limit();
        boolean isLarge = (end + sizeBytes) / ++segmentBatches >= LARGE_BATCH_BYTES;
        if (isLarge) {
            allocated = Math.max(allocated, end + sizeBytes);
        } else {
            allocate(end + sizeBytes);
        }
        journalSegment.file().write(out, end);
        end += sizeBytes;
        // Notify only after the write, because other threads may read a record as soon as its location is known.
        for (int i = 0; i < offsets.length; i++) {
            recordListener.written(pendingRecords.get(i), journalSegment, offsets[i], chainsBefore[i]);
        }
        // Try only once per segment, so that on a full disk not every batch starts a new attempt.
        if (segmentPreallocator != null && !isNextPrepared && !isLarge && end >= segmentPreallocator.sizeBytes() / 2) {
            isNextPrepared = true;
            segmentPreallocator.prepare();
        }
    }

    private ByteBuffer bufferFor(int bytes) {
        if (bytes > BUFFER_KEPT_MAX) {
            return ByteBuffer.allocateDirect(bytes);
        }
        if (buffer.capacity() < bytes) {
            buffer = ByteBuffer.allocateDirect(Math.min(BUFFER_KEPT_MAX, Integer.highestOneBit(bytes) * 2));
        }
        return buffer.clear();
    }

    private void allocate(long needed) throws IOException {
        if (needed <= allocated) {
            return;
        }
        // On a small or nearly full disk, take little space in advance.
        long target = needed + Math.clamp(disk.space(directory).freeBytes() / 1024, PREALLOCATE_MIN, nextAllocation);
        for (long at = allocated; at < target; at += PREALLOCATE_MIN) {
            journalSegment.file().zero(at, (int) Math.min(PREALLOCATE_MIN, target - at));
        }
        allocated = target;
        nextAllocation = Math.min(nextAllocation * 4, PREALLOCATE_MAX);
    }

    void sync() throws IOException {
        journalSegment.file().sync();
        durable = end;
    }
}
