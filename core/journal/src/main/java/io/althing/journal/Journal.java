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

/// A member's durable log. One thread appends, syncs, compacts and resets; [#read] may be called
/// from any thread.
///
/// Any [java.io.IOException] on the writing side leaves the journal unusable ([JournalWriteError]):
/// the process must halt, because after a failed fsync nothing can be known about what the disk
/// holds.
///
/// Files: segments `<number>.journal`, each a [SegmentHeader] and batches of [JournalRecord]s with
/// a [BatchHeader]. Every segment starts with the journal's start and hard state at that time, so
/// older segments can be deleted whole.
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

    /// Opens an existing journal. A torn tail is removed; a `.broken` copy of it is kept.
    ///
    /// @throws JournalException if it belongs to another member or acknowledged data is damaged;
    ///     the message is one line that names the problem, the file, the offset and what to do
    public static Journal open(Disk disk, Path directory, JournalIdentity identity, JournalOptions options)
            throws JournalException {
        try {
            JournalRecovery found = new JournalRecovery(disk, directory, identity, options);
            return new Journal(disk, directory, identity, options, found, found.read());
        } catch (IOException e) {
            throw new JournalException("cannot read the journal in " + directory + ": " + e.getMessage(), e);
        }
    }

    /// From now on, `executor` prepares the file of the next segment while the current one fills,
    /// so that the change of segments does not wait for the disk to write zeros. Without this, or
    /// if it is not ready in time, the writer allocates the file itself. Call once, before the
    /// first append; close the journal before the executor.
    public void prepareSegments(Executor executor) {
        SegmentPreallocator next = new SegmentPreallocator(disk, directory, options.segmentBytes(), executor);
        segmentPreallocator = next;
        writer.prepareWith(next);
    }

    /// Findings of the recovery for the operator (a torn tail that was removed, and where); empty
    /// if everything was intact.
    public List<String> findings() {
        return findings;
    }

    public HardState hardState() {
        return state.hardState();
    }

    public SnapshotMetadata start() {
        return state.start();
    }

    /// The terms of the entries after [#start], as ascending runs.
    public List<TermRun> terms() {
        return state.terms();
    }

    /// Index of the last entry, or that of [#start].
    public long lastIndex() {
        return state.lastIndex();
    }

    /// Every CONFIGURATION entry after [#start], ascending.
    public List<LogEntry> configurations() {
        return state.configurations();
    }

    /// Writes one batch; durable only after [#sync]. If the first entry's index is not past the
    /// end, everything from it on is replaced.
    ///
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

    /// Lets [#read] pass each entry through a function from now on. The files do not change.
    public void readThrough(UnaryOperator<LogEntry> filter) {
        readFilter = filter;
    }

    /// Reads entries from `fromIndex` on: at least one if there is one, then up to `maxBytes`.
    /// Empty if `fromIndex` is compacted or past the end. Safe from any thread; may miss what was
    /// appended after the call began.
    public List<LogEntry> read(long fromIndex, int maxBytes) throws JournalException {
        List<LogEntry> entries = new ArrayList<>();
        JournalRecord.Checksum checksum = new JournalRecord.Checksum();
        for (EntryIndex.Location location : index.from(fromIndex, maxBytes)) {
            ByteBuffer bytes = ByteBuffer.allocate(location.length());
            try {
                location.journalSegment().file().read(bytes, location.offset());
            } catch (ClosedChannelException e) {
                // Compacted while it was read.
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

    /// Moves the start up to `point` durably and deletes the segments without later entries.
    public void compact(SnapshotMetadata point) {
        write("compact", () -> {
            writer.append(List.of(PendingRecord.of(RecordKind.START, point)));
            writer.sync();
            state.start(point);
            index.dropBefore(state.start().position().index() + 1);
            dropSegments();
        });
    }

    /// Deletes all entries and restarts after `point`, durably and atomically: after a crash either
    /// the old log or the new start is there.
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
            // An empty batch that records everything before it as synced: the next start need not
            // write the tail again.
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
