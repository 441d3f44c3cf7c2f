package io.althing.journal;

import io.althing.journal.disk.Disk;
import io.althing.journal.disk.DiskFile;
import io.althing.raft.log.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the segments of a journal when it is opened. It finds out whether they are intact, end
/// with an incomplete write, or have lost acknowledged data.
///
/// The last batches of the newest segment may exist only in the page cache: an fsync may have
/// failed before the process stopped, and the kernel then treats the unwritten pages as clean. So a
/// batch counts as durable only if a later batch records it as synced. The remaining records are
/// written again, into a new segment.
final class JournalRecovery {
    private final Disk disk;
    private final Path directory;
    private final JournalIdentity identity;
    private final JournalOptions options;
    final JournalState state = new JournalState();
    final EntryIndex index = new EntryIndex(1);
    final List<JournalSegment> journalSegments = new ArrayList<>();
    final List<String> findings = new ArrayList<>();

    /// The records of the newest segment that are not known to be durable, and must be written
    /// again.
    final List<PendingRecord> unsyncedRecords = new ArrayList<>();

    /// The position of the last entry before [#unsyncedRecords]; null if there are no such records.
    @Nullable
    LogPosition syncedTail;

    JournalRecovery(Disk disk, Path directory, JournalIdentity identity, JournalOptions options) {
        this.disk = disk;
        this.directory = directory;
        this.identity = identity;
        this.options = options;
    }

    /// Reads and checks all segments. Returns the header for the new segment in which writing
    /// continues.
    SegmentHeader read() throws JournalException, IOException {
        List<String> names = names();
        if (names.isEmpty()) {
            throw damaged(directory, 0, "it contains no segment");
        }
        List<SegmentHeader> headers = new ArrayList<>();
        for (String name : names) {
            open(name, headers);
        }
        // Read one segment at a time, because all of them together may not fit into the heap.
        ByteBuffer buffer = ByteBuffer.allocate(largestSegmentBytes());
        int last = headers.size() - 1;
        for (int i = 0; i < last; i++) {
            readClosed(journalSegments.get(i), headers.get(i), content(i, buffer), headers.get(i + 1));
        }
        SegmentHeader next = readNewest(journalSegments.get(last), headers.get(last), content(last, buffer));
        if (!state.hasStart()) {
            throw damaged(directory, 0, "no record says where the log starts");
        }
        if (state.hasGap()) {
            throw damaged(journalSegments.getFirst().path(), 0, "the segments before it are missing");
        }
        return next;
    }

    private List<String> names() throws IOException {
        List<String> names = new ArrayList<>();
        for (String name : disk.list(directory)) {
            if (name.endsWith(".new")) {
                // The process stopped while it was creating this segment, so nothing in it was acknowledged.
                disk.delete(directory.resolve(name));
            } else if (JournalSegment.isSegment(name)) {
                names.add(name);
            }
        }
        return names;
    }

    private int largestSegmentBytes() throws IOException {
        long largest = 0;
        for (JournalSegment journalSegment : journalSegments) {
            largest = Math.max(largest, journalSegment.file().size());
        }
        return Math.toIntExact(largest);
    }

    private ByteBuffer content(int segment, ByteBuffer buffer) throws IOException {
        journalSegments.get(segment).file().read(buffer.clear(), 0);
        return buffer.flip();
    }

    private void open(String name, List<SegmentHeader> headers) throws JournalException, IOException {
        Path path = directory.resolve(name);
        DiskFile file = disk.open(path, Disk.Open.READ);
        ByteBuffer bytes = ByteBuffer.allocate(SegmentHeader.BYTES);
        file.read(bytes, 0);
        bytes.flip();
        SegmentHeader header;
        try {
            header = SegmentHeader.decode(path, bytes);
        } catch (IllegalArgumentException e) {
            throw damaged(path, 0, String.valueOf(e.getMessage()));
        }
        check(path, header);
        long number = JournalSegment.number(name);
        boolean isInOrder = headers.isEmpty() || headers.getLast().segment() + 1 == number;
        if (header.segment() != number || !isInOrder) {
            throw damaged(path, 0, "it is segment " + header.segment() + " but does not follow the one before it");
        }
        headers.add(header);
        journalSegments.add(new JournalSegment(number, path, file));
    }

    private void check(Path path, SegmentHeader header) throws JournalException {
        JournalIdentity found = header.identity();
        if (!found.equals(identity)) {
            String which = found.clusterId() != identity.clusterId()
                    ? "cluster " + Long.toHexString(found.clusterId())
                    : found.memberId() != identity.memberId()
                            ? "member " + Long.toHexString(found.memberId())
                            : "directory " + found.directory();
            throw new JournalException("journal segment " + path + " belongs to another " + which
                    + ": files of different members are mixed; restore this member's own files");
        }
    }

    /// Reads a segment file that is not the newest. The header of the following segment records
    /// where this one ends. Everything up to there was synced, so it must be intact.
    private void readClosed(
            JournalSegment journalSegment, SegmentHeader header, ByteBuffer bytes, SegmentHeader following)
            throws JournalException {
        bytes.limit((int) Math.min(bytes.limit(), following.previousEnd()));
        SegmentScan scan = SegmentScan.of(bytes, header, options.recordMaxBytes());
        if (scan.end() != following.previousEnd() || scan.chain() != following.chain()) {
            throw damaged(journalSegment.path(), scan.end(), "acknowledged records are damaged");
        }
        for (SegmentScan.Batch batch : scan.batches()) {
            applyBatch(journalSegment, batch, true);
        }
    }

    private SegmentHeader readNewest(JournalSegment journalSegment, SegmentHeader header, ByteBuffer bytes)
            throws JournalException, IOException {
        SegmentScan scan = SegmentScan.of(bytes, header, options.recordMaxBytes());
        if (scan.isAcknowledgedDataDamaged()) {
            throw damaged(journalSegment.path(), scan.end(), "acknowledged records are damaged");
        }
        if (scan.damage() >= 0) {
            keepBroken(journalSegment, scan);
        }
        SegmentHeader next = new SegmentHeader(identity, header.segment() + 1, SegmentHeader.BYTES, header.chain());
        for (SegmentScan.Batch batch : scan.batches()) {
            boolean isSynced = batch.end() <= scan.syncedEnd();
            if (isSynced || !state.hasStart()) {
                syncedTail = null;
            } else if (syncedTail == null) {
                syncedTail = state.tail();
            }
            applyBatch(journalSegment, batch, isSynced);
            if (isSynced) {
                next = new SegmentHeader(identity, next.segment(), batch.end(), batch.chain());
            }
        }
        return next;
    }

    private void applyBatch(JournalSegment journalSegment, SegmentScan.Batch batch, boolean isSynced)
            throws JournalException {
        for (SegmentScan.Located located : batch.records()) {
            apply(journalSegment, located, isSynced);
        }
    }

    private void apply(JournalSegment journalSegment, SegmentScan.Located located, boolean isSynced)
            throws JournalException {
        JournalRecord record = located.record();
        try {
            switch (record.kind()) {
                case BATCH -> throw new IllegalArgumentException("a batch within a batch");
                case HARD_STATE -> state.apply(JournalState.hardState(record));
                case START -> {
                    state.start(JournalState.point(record));
                    index.dropBefore(state.start().position().index() + 1);
                }
                case TAIL -> state.tail(new LogPosition(record.term(), record.index()));
                case RESET -> {
                    unsyncedRecords.clear();
                    state.reset(JournalState.point(record));
                    index.clear(state.lastIndex() + 1);
                }
                case NOOP, COMMAND, CONFIGURATION -> {
                    if (record.index() > state.start().position().index()) {
                        state.apply(JournalState.entry(record));
                        if (isSynced) {
                            index.put(
                                    record.index(),
                                    new EntryIndex.Location(
                                            journalSegment,
                                            located.offset(),
                                            record.sizeBytes(),
                                            located.chainBefore()));
                        }
                    }
                }
            }
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw damaged(journalSegment.path(), located.offset(), String.valueOf(e.getMessage()));
        }
        if (!isSynced) {
            unsyncedRecords.add(PendingRecord.of(record));
        }
    }

    private void keepBroken(JournalSegment journalSegment, SegmentScan scan) throws IOException {
        Path copy = directory.resolve(JournalSegment.name(journalSegment.number()) + ".broken");
        if (disk.exists(copy)) {
            disk.delete(copy);
        }
        int length = (int) (journalSegment.file().size() - scan.end());
        ByteBuffer tail = ByteBuffer.allocate(length);
        journalSegment.file().read(tail, scan.end());
        try (DiskFile out = disk.open(copy, Disk.Open.CREATE)) {
            out.write(tail.flip(), 0);
            out.sync();
        }
        findings.add("event=journal_tail_cut file=" + journalSegment.path() + " offset=" + scan.end()
                + " reason=\"the last write was incomplete; no acknowledged data is lost\" copy=" + copy);
    }

    static JournalException damaged(Path path, long offset, String what) {
        return new JournalException(
                "journal " + path + " is damaged at offset " + offset + ": " + what
                        + "; this member must not vote with this data: move its data directory away and add it as a new"
                        + " member",
                true);
    }
}
