package io.althing.journal;

import io.althing.journal.disk.Disk;
import io.althing.journal.disk.DiskFile;
import io.althing.raft.log.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the segments of a journal before it is opened. It finds out whether they are intact, end
/// with an incomplete write, or have lost synced data. No file changes before [#open].
///
/// Three things prove that a place had been synced: the header of the next segment, the header of a
/// later batch, and the [JournalEnd] that the caller has kept outside the journal. Only the last of
/// them reveals that the end of the journal is missing.
///
/// The last batches of the newest segment may exist only in the page cache: an fsync may have
/// failed before the process stopped, and the kernel then treats the unwritten pages as clean. So a
/// batch counts as durable only if a later batch records it as synced. The remaining records are
/// written again, into a new segment.
public final class JournalRecovery implements AutoCloseable {
    private static final int COPY_BYTES = 256 << 10;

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

    /// The header of the new segment in which writing continues.
    private SegmentHeader next;

    // The bytes of an incomplete last write in the newest segment.
    private int tornFrom;
    private int tornTo;

    JournalRecovery(Disk disk, Path directory, JournalIdentity identity, JournalOptions options) {
        this.disk = disk;
        this.directory = directory;
        this.identity = identity;
        this.options = options;
        this.next = new SegmentHeader(identity, 1, 0, 0);
    }

    /// Reads and checks all segments. Call either [#open] or [#close] on the result.
    ///
    /// @param synced an earlier result of [Journal#syncedEnd]; null if none is known
    /// @throws JournalException if the journal belongs to another member, or if synced data is
    ///     damaged or missing. The message is one line that names the problem, the file and the
    ///     offset
    public static JournalRecovery read(
            Disk disk, Path directory, JournalIdentity identity, JournalOptions options, @Nullable JournalEnd synced)
            throws JournalException {
        var found = new JournalRecovery(disk, directory, identity, options);
        try {
            found.readSegments();
            if (synced != null) {
                found.checkReaches(synced);
            }
            return found;
        } catch (IOException e) {
            throw found.cannotOpen(e);
        } catch (JournalException e) {
            found.close();
            throw e;
        }
    }

    /// Returns the index of the last entry that the journal has dropped.
    public long startIndex() {
        return state.start().position().index();
    }

    /// Opens the journal for writing. If the last write is incomplete, it is dropped, and a copy of
    /// it is kept in a `.broken` file.
    public Journal open() throws JournalException {
        try {
            for (String name : disk.list(directory)) {
                if (name.endsWith(".new")) {
                    // The process stopped while it was creating this segment, so nothing in it was acknowledged.
                    disk.delete(directory.resolve(name));
                }
            }
            if (tornFrom < tornTo) {
                keepBroken(journalSegments.getLast());
            }
            return new Journal(disk, directory, identity, options, this, next);
        } catch (IOException e) {
            throw cannotOpen(e);
        }
    }

    private JournalException cannotOpen(IOException e) {
        close();
        return new JournalException("cannot open the journal in " + directory + ": " + e.getMessage(), e);
    }

    @Override
    public void close() {
        JournalSegment.closeAll(journalSegments);
    }

    private void readSegments() throws JournalException, IOException {
        JournalSegment.openAll(disk, directory, journalSegments);
        if (journalSegments.isEmpty()) {
            throw damaged(directory, 0, "it contains no segment");
        }
        List<SegmentHeader> headers = new ArrayList<>();
        for (JournalSegment journalSegment : journalSegments) {
            readHeader(journalSegment, headers);
        }
        for (int i = 0; i < headers.size() - 1; i++) {
            readClosed(journalSegments.get(i), headers.get(i), headers.get(i + 1));
        }
        readNewest(journalSegments.getLast(), headers.getLast());
        if (!state.hasStart()) {
            throw damaged(directory, 0, "no record says where the log starts");
        }
        if (state.hasGap()) {
            throw damaged(journalSegments.getFirst().path(), 0, "the segments before it are missing");
        }
    }

    /// Checks that the journal reaches the place up to which it had been synced. If there is a
    /// later segment, its header has already proved that.
    private void checkReaches(JournalEnd synced) throws JournalException {
        JournalSegment newest = journalSegments.getLast();
        String expected = "the log had been synced up to entry " + synced.lastIndex() + ", at offset " + synced.offset()
                + " of " + JournalSegment.name(synced.segment());
        if (newest.number() < synced.segment()) {
            throw damaged(newest.path(), tornFrom, "the segments after it are missing, and " + expected);
        }
        if (newest.number() == synced.segment() && tornFrom < synced.offset()) {
            throw damaged(newest.path(), tornFrom, "its intact records end there, but " + expected);
        }
    }

    private void readHeader(JournalSegment journalSegment, List<SegmentHeader> headers)
            throws JournalException, IOException {
        Path path = journalSegment.path();
        SegmentHeader header;
        try {
            header = journalSegment.header();
        } catch (IllegalArgumentException e) {
            throw damaged(path, 0, String.valueOf(e.getMessage()));
        }
        check(path, header);
        boolean isInOrder = headers.isEmpty() || headers.getLast().segment() + 1 == journalSegment.number();
        if (header.segment() != journalSegment.number() || !isInOrder) {
            throw damaged(path, 0, "it is segment " + header.segment() + " but does not follow the one before it");
        }
        headers.add(header);
    }

    private void check(Path path, SegmentHeader header) throws JournalException {
        JournalIdentity found = header.identity();
        if (!found.equals(identity)) {
            String which = found.clusterId() != identity.clusterId()
                    ? "cluster " + Long.toHexString(found.clusterId())
                    : found.memberId() != identity.memberId()
                            ? "member " + Long.toHexString(found.memberId())
                            : "directory " + found.directory();
            throw new JournalException(
                    "journal segment " + path + " belongs to another " + which
                            + ": files of different members are mixed; restore this member's own files",
                    false);
        }
    }

    /// Reads a segment file that is not the newest. The header of the following segment records
    /// where this one ends. Everything up to there was synced, so it must be intact.
    private void readClosed(JournalSegment journalSegment, SegmentHeader header, SegmentHeader following)
            throws JournalException, IOException {
        SegmentScan scan = scan(journalSegment, header, following.previousEnd());
        while (scan.next() instanceof SegmentScan.Batch batch) {
            applyBatch(journalSegment, batch, true);
        }
        if (scan.end() != following.previousEnd() || scan.chain() != following.chain()) {
            throw damaged(journalSegment.path(), scan.end(), "synced records are damaged or missing");
        }
    }

    private void readNewest(JournalSegment journalSegment, SegmentHeader header) throws JournalException, IOException {
        SegmentScan scan = scan(journalSegment, header, Long.MAX_VALUE);
        next = new SegmentHeader(identity, header.segment() + 1, SegmentHeader.BYTES, header.chain());
        var unproven = new ArrayDeque<SegmentScan.Batch>();
        while (scan.next() instanceof SegmentScan.Batch batch) {
            while (!unproven.isEmpty() && unproven.getFirst().end() <= batch.syncedEnd()) {
                applySynced(journalSegment, unproven.removeFirst());
            }
            unproven.addLast(batch);
        }
        tornFrom = scan.end();
        tornTo = scan.dataEnd();
        // A segment gets its name only after its first batch is synced.
        if (tornFrom == SegmentHeader.BYTES || isRecordedAsSynced(scan)) {
            throw damaged(journalSegment.path(), tornFrom, "synced records are damaged or missing");
        }
        for (SegmentScan.Batch batch : unproven) {
            if (syncedTail == null && state.hasStart()) {
                syncedTail = state.tail();
            }
            applyBatch(journalSegment, batch, false);
        }
    }

    private SegmentScan scan(JournalSegment segment, SegmentHeader header, long end) throws IOException {
        long sizeBytes = Math.min(segment.file().size(), end);
        return new SegmentScan(
                segment.file()::read, sizeBytes, segment.number(), header.chain(), options.recordMaxBytes());
    }

    /// Returns whether a batch after the last intact batch records that the place after that batch
    /// had been synced. The rest must then not be dropped like an incomplete last write.
    private boolean isRecordedAsSynced(SegmentScan scan) throws IOException {
        while (scan.skipDamage() instanceof BatchHeader later) {
            if (later.durableThrough() > tornFrom) {
                return true;
            }
        }
        return false;
    }

    private void applySynced(JournalSegment journalSegment, SegmentScan.Batch batch) throws JournalException {
        applyBatch(journalSegment, batch, true);
        next = new SegmentHeader(identity, next.segment(), batch.end(), batch.chain());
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
                            index.put(record.index(), EntryIndex.Location.of(journalSegment, located));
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

    private void keepBroken(JournalSegment journalSegment) throws IOException {
        Path copy = directory.resolve(JournalSegment.name(journalSegment.number()) + ".broken");
        if (disk.exists(copy)) {
            disk.delete(copy);
        }
        ByteBuffer part = ByteBuffer.allocate(COPY_BYTES);
        try (DiskFile out = disk.open(copy, Disk.Open.CREATE)) {
            for (long at = tornFrom; at < tornTo; at += COPY_BYTES) {
                journalSegment.file().read(part.clear().limit((int) Math.min(COPY_BYTES, tornTo - at)), at);
                out.write(part.flip(), at - tornFrom);
            }
            out.sync();
        }
        findings.add("event=journal_tail_cut file=" + journalSegment.path() + " offset=" + tornFrom
                + " reason=\"the last write is incomplete, as after a loss of power, and nothing records it as"
                + " synced\" last_index=" + state.lastIndex() + " copy=" + copy);
    }

    static JournalException damaged(Path path, long offset, String what) {
        return new JournalException("journal " + path + " is damaged at offset " + offset + ": " + what, true);
    }
}
