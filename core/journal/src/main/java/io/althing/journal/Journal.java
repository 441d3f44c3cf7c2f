package io.althing.journal;

import io.althing.journal.disk.Disk;
import io.althing.raft.HardState;
import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.raft.log.TermRun;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A member's durable Raft log. One thread appends, syncs, compacts and resets. Any thread may call
/// [#read].
///
/// If a write fails, the journal throws [JournalWriteError] and becomes unusable. The member must
/// then recover as at a start, because after a failed fsync it is unknown what the disk holds.
///
/// The files are segments named `<number>.journal`. Each has a [SegmentHeader], followed by batches
/// of [JournalRecord]s that begin with a [BatchHeader]. Every segment first repeats the log's start
/// position, and the current term and vote, so that older segments can be deleted as a whole.
public final class Journal implements AutoCloseable {
    private final Disk disk;
    private volatile UnaryOperator<LogEntry> readFilter = UnaryOperator.identity();
    private final Path directory;
    private final JournalOptions options;
    private final JournalState state;
    private final EntryIndex index;
    private final List<JournalSegment> journalSegments;
    private final List<String> findings;
    private final SegmentWriter writer;
    private @Nullable SegmentPreallocator segmentPreallocator;
    private Executor background = Runnable::run;
    private @Nullable JournalWriteError failure;
    private volatile JournalEnd syncedEnd;

    Journal(
            Disk disk,
            Path directory,
            JournalIdentity identity,
            JournalOptions options,
            JournalRecovery found,
            SegmentHeader next)
            throws IOException {
        this.disk = disk;
        this.directory = directory;
        this.options = options;
        this.state = found.state;
        this.index = found.index;
        this.journalSegments = found.journalSegments;
        this.findings = List.copyOf(found.findings);
        List<PendingRecord> firstRecords = firstRecords(found.syncedTail == null ? state.tail() : found.syncedTail);
        firstRecords.addAll(found.unsyncedRecords);
        this.writer = new SegmentWriter(disk, directory, identity, this::onWritten, next, firstRecords);
        journalSegments.add(writer.segment());
        this.syncedEnd = writtenEnd();
    }

    /// Returns whether a directory contains a segment.
    public static boolean exists(Disk disk, Path directory) throws IOException {
        return !JournalSegment.names(disk, directory).isEmpty();
    }

    /// Creates a journal in an empty directory, starting after `start`; durable when this returns.
    public static Journal create(
            Disk disk, Path directory, JournalIdentity identity, JournalOptions options, SnapshotMetadata start)
            throws JournalException {
        try {
            disk.createDirectories(directory);
            JournalRecovery fresh = new JournalRecovery(disk, directory, identity, options);
            fresh.state.start(start);
            fresh.index.clear(start.position().index() + 1);
            return fresh.open();
        } catch (IOException e) {
            throw new JournalException("cannot create a journal in " + directory + ": " + e, e);
        }
    }

    /// Opens an existing journal whose synced end is not known; see [JournalRecovery].
    public static Journal open(Disk disk, Path directory, JournalIdentity identity, JournalOptions options)
            throws JournalException {
        return JournalRecovery.read(disk, directory, identity, options, null).open();
    }

    /// Makes `executor` prepare the file of the next segment in the background, so that switching
    /// segments need not wait while zeros are written. If no prepared file is ready, the writer
    /// allocates one itself. The executor also frees the space of deleted segments.
    ///
    /// Call this once, before the first append. Close the journal before you shut down the
    /// executor.
    public void prepareSegments(Executor executor) {
        SegmentPreallocator next = new SegmentPreallocator(disk, directory, options.segmentBytes(), executor);
        segmentPreallocator = next;
        background = executor;
        writer.prepareWith(next);
    }

    /// Returns log lines for the operator about what was repaired when the journal was opened, such
    /// as an incomplete last write that was dropped. Empty if everything was intact.
    public List<String> findings() {
        return findings;
    }

    public HardState hardState() {
        return state.hardState();
    }

    public SnapshotMetadata start() {
        return state.start();
    }

    /// Returns the terms of the entries after [#start], as one [TermRun] for each term, in
    /// ascending order.
    public List<TermRun> terms() {
        return state.terms();
    }

    /// Returns the index of the last entry, or the index of [#start] if the journal has no entries.
    public long lastIndex() {
        return state.lastIndex();
    }

    /// Returns all CONFIGURATION entries after [#start], in the order of the log.
    public List<LogEntry> configurations() {
        return state.configurations();
    }

    /// Writes one batch, which is durable only after [#sync]. If the journal already has an entry
    /// at the first index, that entry and all later ones are replaced.
    ///
    /// @param hardState the new term and vote; null if they are unchanged
    /// @return the number of bytes written
    public long append(@Nullable HardState hardState, List<LogEntry> entries) {
        for (LogEntry logEntry : entries) {
            if (logEntry.payload().length > options.recordMaxBytes() - JournalRecord.OVERHEAD_BYTES) {
                throw new IllegalArgumentException("entry " + logEntry + " is longer than a record may be: "
                        + options.recordMaxBytes() + " bytes");
            }
        }
        long[] bytes = {0};
        write("append to", () -> {
            if (writer.end() >= options.segmentBytes()) {
                roll();
            }
            long before = writer.end();
            writer.append(PendingRecord.of(hardState, entries));
            bytes[0] = writer.end() - before;
            if (hardState != null) {
                state.apply(hardState);
            }
            entries.forEach(state::apply);
        });
        return bytes[0];
    }

    /// Makes every append so far durable.
    public void sync() {
        write("sync", writer::sync);
        syncedEnd = writtenEnd();
    }

    /// Returns where the journal ended at its last sync. Keep it outside the journal, and pass
    /// it to [JournalRecovery#read], which can then detect that the end is missing. Thread-safe.
    public JournalEnd syncedEnd() {
        return syncedEnd;
    }

    private JournalEnd writtenEnd() {
        return new JournalEnd(writer.segment().number(), writer.end(), state.lastIndex());
    }

    private void roll() throws IOException {
        writer.roll(firstRecords(state.tail()));
        journalSegments.add(writer.segment());
    }

    private List<PendingRecord> firstRecords(LogPosition tail) {
        List<PendingRecord> pendingRecords = new ArrayList<>();
        pendingRecords.add(PendingRecord.of(RecordKind.START, state.start()));
        pendingRecords.add(PendingRecord.tail(tail));
        pendingRecords.add(PendingRecord.of(state.hardState()));
        return pendingRecords;
    }

    private void onWritten(PendingRecord pendingRecord, JournalSegment journalSegment, int offset, int chainBefore) {
        if (pendingRecord.kind().isEntry()
                && pendingRecord.index() > state.start().position().index()) {
            index.put(
                    pendingRecord.index(),
                    new EntryIndex.Location(journalSegment, offset, pendingRecord.sizeBytes(), chainBefore));
        }
    }

    /// Sets a function that [#read] applies to each entry before it returns the entry. The files do
    /// not change.
    public void readThrough(UnaryOperator<LogEntry> filter) {
        readFilter = filter;
    }

    /// Reads the entries from `fromIndex` on, up to a total size of `maxBytes`. The first entry is
    /// returned even if it is larger. The list is empty if `fromIndex` is compacted or past the
    /// end.
    ///
    /// Thread-safe. Entries that are appended during the call may be missing.
    public List<LogEntry> read(long fromIndex, int maxBytes) throws JournalException {
        List<LogEntry> entries = new ArrayList<>();
        JournalRecord.Checksum checksum = new JournalRecord.Checksum();
        for (EntryIndex.Location location : index.from(fromIndex, maxBytes)) {
            LogEntry entry;
            try {
                entry = location.read(checksum, options);
            } catch (ClosedChannelException e) {
                // A compaction has deleted the segment during the read.
                return List.of();
            } catch (IOException e) {
                throw new JournalException(
                        "cannot read journal " + location.journalSegment().path() + " at offset " + location.offset()
                                + ": " + e.getMessage(),
                        e);
            }
            if (entry == null) {
                if (index.from(fromIndex, 1).isEmpty()) {
                    return List.of();
                }
                throw JournalRecovery.damaged(
                        location.journalSegment().path(), location.offset(), "an entry that was written is unreadable");
            }
            entries.add(readFilter.apply(entry));
        }
        return entries;
    }

    /// Drops the entries up to and including `point`, durably. Segments that hold no later entry
    /// are deleted.
    public void compact(SnapshotMetadata point) {
        write("compact", () -> {
            writer.append(List.of(PendingRecord.of(RecordKind.START, point)));
            writer.sync();
            state.start(point);
            index.dropBefore(state.start().position().index() + 1);
            dropSegments();
        });
        syncedEnd = writtenEnd();
    }

    /// Deletes all entries, and restarts the log after `point`. The change is durable and atomic:
    /// after a crash, the journal has either the old log or the new start.
    public void reset(SnapshotMetadata point) {
        write("reset", () -> {
            writer.append(List.of(PendingRecord.of(RecordKind.RESET, point)));
            writer.sync();
            state.reset(point);
            index.clear(point.position().index() + 1);
            roll();
            dropSegments();
        });
        syncedEnd = writtenEnd();
    }

    private void dropSegments() throws IOException {
        long needed = index.firstSegment(writer.segment().number());
        List<JournalSegment> deleted = new ArrayList<>();
        while (journalSegments.size() > 1 && journalSegments.getFirst().number() < needed) {
            JournalSegment dropped = journalSegments.removeFirst();
            disk.delete(dropped.path());
            deleted.add(dropped);
        }
        if (!deleted.isEmpty()) {
            disk.syncDirectory(directory);
            // The file system frees a deleted file when it is closed, which can take hundreds of milliseconds. All
            // members compact at about the same entry, so no majority could sync meanwhile.
            background.execute(() -> JournalSegment.closeAll(deleted));
        }
    }

    private interface Writing {
        void run() throws IOException;
    }

    private void write(String what, Writing writing) {
        if (failure != null) {
            throw new JournalWriteError(
                    "the journal in " + directory + " is closed after an earlier write error", failure);
        }
        try {
            writing.run();
        } catch (IOException e) {
            failure =
                    new JournalWriteError("cannot " + what + " the journal in " + directory + ": " + e.getMessage(), e);
            throw failure;
        }
    }

    /// The size of the journal's files.
    public long sizeBytes() {
        long bytes = 0;
        try {
            for (JournalSegment journalSegment : List.copyOf(journalSegments)) {
                bytes += journalSegment.file().size();
            }
        } catch (IOException e) {
            throw new JournalWriteError("cannot read the size of the journal in " + directory, e);
        }
        return bytes;
    }

    @Override
    public void close() {
        write("close", () -> {
            // Append an empty batch whose header records that everything before it is synced. At the next start,
            // recovery then need not rewrite the last batches to make sure that they are durable.
            writer.sync();
            writer.append(List.of());
            writer.sync();
            for (JournalSegment journalSegment : journalSegments) {
                journalSegment.file().close();
            }
            if (segmentPreallocator != null) {
                segmentPreallocator.close();
            }
        });
    }
}
