package io.althing.journal;

import io.althing.journal.disk.Disk;
import io.althing.raft.HardState;
import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.raft.log.TermRun;
import java.io.IOException;
import java.nio.ByteBuffer;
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
    private @Nullable JournalWriteError failure;

    private Journal(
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
            SegmentHeader first = new SegmentHeader(identity, 1, 0, 0);
            return new Journal(disk, directory, identity, options, fresh, first);
        } catch (IOException e) {
            throw new JournalException("cannot create a journal in " + directory + ": " + e.getMessage(), e);
        }
    }

    /// Opens an existing journal. If the last write is incomplete, it is dropped, and a copy of it
    /// is kept in a `.broken` file.
    ///
    /// @throws JournalException if the journal belongs to another member, or if acknowledged data
    ///     is damaged. The message is one line that names the problem, the file, the offset and
    ///     what to do
    public static Journal open(Disk disk, Path directory, JournalIdentity identity, JournalOptions options)
            throws JournalException {
        try {
            JournalRecovery found = new JournalRecovery(disk, directory, identity, options);
            return new Journal(disk, directory, identity, options, found, found.read());
        } catch (IOException e) {
            throw new JournalException("cannot open the journal in " + directory + ": " + e.getMessage(), e);
        }
    }

    /// Makes `executor` prepare the file of the next segment in the background, so that switching
    /// segments need not wait while zeros are written. If no prepared file is ready, the writer
    /// allocates one itself.
    ///
    /// Call this once, before the first append. Close the journal before you shut down the
    /// executor.
    public void prepareSegments(Executor executor) {
        SegmentPreallocator next = new SegmentPreallocator(disk, directory, options.segmentBytes(), executor);
        segmentPreallocator = next;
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
            ByteBuffer bytes = ByteBuffer.allocate(location.length());
            try {
                location.journalSegment().file().read(bytes, location.offset());
            } catch (ClosedChannelException e) {
                // A compaction has deleted the segment during the read.
                return List.of();
            } catch (IOException e) {
                throw new JournalException(
                        "cannot read journal " + location.journalSegment().path() + " at offset " + location.offset()
                                + ": " + e.getMessage(),
                        e);
            }
            JournalRecord record = JournalRecord.decode(
                    bytes.flip(),
                    0,
                    checksum,
                    location.chain(),
                    location.journalSegment().number(),
                    location.offset(),
                    options.recordMaxBytes());
            if (record == null) {
                if (index.from(fromIndex, 1).isEmpty()) {
                    return List.of();
                }
                throw JournalRecovery.damaged(
                        location.journalSegment().path(), location.offset(), "an entry that was written is unreadable");
            }
            entries.add(readFilter.apply(JournalState.entry(record)));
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
    }

    private void dropSegments() throws IOException {
        long needed = index.firstSegment(writer.segment().number());
        boolean isAnyDropped = false;
        while (journalSegments.size() > 1 && journalSegments.getFirst().number() < needed) {
            JournalSegment dropped = journalSegments.removeFirst();
            dropped.file().close();
            disk.delete(dropped.path());
            isAnyDropped = true;
        }
        if (isAnyDropped) {
            disk.syncDirectory(directory);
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
