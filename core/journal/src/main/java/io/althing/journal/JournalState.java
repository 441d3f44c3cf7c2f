package io.althing.journal;

import io.althing.raft.HardState;
import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.raft.log.TermRun;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state that results from all records so far: the term and vote, where the log starts, the
/// terms of its entries, and its configurations. It is updated both when records are written and
/// when they are read during recovery.
final class JournalState {
    private static final byte[] NO_VOTE = {};

    private final List<TermRun> terms = new ArrayList<>();
    private final List<LogEntry> configurations = new ArrayList<>();
    private HardState hardState = HardState.INITIAL;
    private @Nullable SnapshotMetadata start;
    private long lastIndex;
    private long missingIndex;

    HardState hardState() {
        return hardState;
    }

    boolean hasStart() {
        return start != null;
    }

    SnapshotMetadata start() {
        if (start == null) {
            throw new IllegalStateException("the journal has no start yet");
        }
        return start;
    }

    List<TermRun> terms() {
        return List.copyOf(terms);
    }

    List<LogEntry> configurations() {
        return List.copyOf(configurations);
    }

    long lastIndex() {
        return lastIndex;
    }

    static byte[] payload(HardState state) {
        MemberId vote = state.vote();
        return vote == null
                ? NO_VOTE
                : ByteBuffer.allocate(Long.BYTES).putLong(vote.value()).array();
    }

    void apply(HardState state) {
        hardState = state;
    }

    void start(SnapshotMetadata point) {
        long index = point.position().index();
        if (start != null && index < start.position().index()) {
            return;
        }
        start = point;
        lastIndex = Math.max(lastIndex, index);
        configurations.removeIf(logEntry -> logEntry.index() <= index);
        while (terms.size() > 1 && terms.get(1).firstIndex() <= index + 1) {
            terms.removeFirst();
        }
        if (!terms.isEmpty() && terms.getFirst().firstIndex() <= index) {
            long term = terms.removeFirst().term();
            if (lastIndex > index) {
                terms.addFirst(new TermRun(index + 1, term));
            }
        }
    }

    /// Handles a TAIL record, which says that the log ended at `last` when a segment was begun. It
    /// has an effect only if the earlier segments have been deleted.
    void tail(LogPosition last) {
        if (last.index() > lastIndex) {
            missingIndex = last.index();
            lastIndex = last.index();
            terms.clear();
            terms.add(new TermRun(last.index(), last.term()));
        }
    }

    LogPosition tail() {
        return new LogPosition(TermRun.termAt(start(), terms, lastIndex), lastIndex);
    }

    /// Returns whether entries after the start are missing.
    boolean hasGap() {
        return missingIndex > start().position().index();
    }

    void reset(SnapshotMetadata point) {
        start = point;
        lastIndex = point.position().index();
        terms.clear();
        configurations.clear();
    }

    /// Adds an entry. Existing entries with the same or a higher index are dropped.
    ///
    /// @throws IllegalArgumentException if the entry would leave a gap, or lies before the start of
    ///     the log
    void apply(LogEntry logEntry) {
        long index = logEntry.index();
        if (index > lastIndex + 1 || index <= start().position().index()) {
            throw new IllegalArgumentException("entry " + index + " does not follow entry " + lastIndex
                    + " of a log that starts after " + start().position().index());
        }
        while (!terms.isEmpty() && terms.getLast().firstIndex() >= index) {
            terms.removeLast();
        }
        while (!configurations.isEmpty() && configurations.getLast().index() >= index) {
            configurations.removeLast();
        }
        if (terms.isEmpty() || terms.getLast().term() != logEntry.term()) {
            terms.add(new TermRun(index, logEntry.term()));
        }
        if (logEntry.kind() == EntryKind.CONFIGURATION) {
            configurations.add(logEntry);
        }
        lastIndex = index;
        missingIndex = Math.min(missingIndex, index - 1);
    }

    static HardState hardState(JournalRecord record) {
        byte[] payload = record.payload();
        return new HardState(
                record.term(),
                payload.length == 0
                        ? null
                        : new MemberId(ByteBuffer.wrap(payload).getLong()));
    }

    static SnapshotMetadata point(JournalRecord record) {
        return new SnapshotMetadata(
                new LogPosition(record.term(), record.index()), Configuration.decode(record.payload()));
    }

    static LogEntry entry(JournalRecord record) {
        return new LogEntry(
                record.term(),
                record.index(),
                EntryKind.of(record.kind().code - RecordKind.ENTRY_BASE),
                record.payload());
    }
}
