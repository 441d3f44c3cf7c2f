package io.althing.raft.log;

import io.althing.raft.membership.Configuration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/// Raft's in-memory view of the log: the terms of all entries, the newest entries themselves (the
/// *window*), and the applied, commit and durable indexes.
///
/// It always holds that `start <= applied <= commit <= last` and `durable <= last`. All entries
/// after `applied` are in the window, except that a restart may leave the older ones of them in the
/// journal.
public final class RaftLog {
    /// A write that was handed to the journal, and has not yet been reported as durable.
    private static final class Pending {
        final long sequence;
        long lastIndex;

        Pending(long sequence, long lastIndex) {
            this.sequence = sequence;
            this.lastIndex = lastIndex;
        }
    }

    private record ConfigurationAt(long index, Configuration configuration) {}

    private static final long KNOWN_MAX_BYTES = 1 << 20;

    private final long windowMaxBytes;
    private final EntryWindow window;
    private final List<TermRun> terms;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    private final ArrayDeque<ConfigurationAt> configurations = new ArrayDeque<>();
    private SnapshotMetadata start;
    private long lastIndex;
    private long durableIndex;
    private long commitIndex;
    private long appliedIndex;

    /// Creates the log from the state that was recovered at a start.
    ///
    /// @param applied the index of the last applied entry, which is therefore also committed
    public RaftLog(
            SnapshotMetadata start,
            List<TermRun> terms,
            long lastIndex,
            List<LogEntry> configurations,
            long applied,
            List<LogEntry> window,
            long windowMaxBytes) {
        this.start = start;
        this.terms = new ArrayList<>(terms);
        this.lastIndex = lastIndex;
        this.durableIndex = lastIndex;
        this.appliedIndex = Math.max(applied, start.position().index());
        this.commitIndex = appliedIndex;
        this.window = new EntryWindow(
                window.isEmpty() ? appliedIndex + 1 : window.getFirst().index());
        window.forEach(this.window::add);
        this.windowMaxBytes = windowMaxBytes;
        this.configurations.add(new ConfigurationAt(start.position().index(), start.configuration()));
        configurations.forEach(logEntry -> this.configurations.add(
                new ConfigurationAt(logEntry.index(), Configuration.decode(logEntry.payload()))));
        require(this.window.endIndex() == lastIndex + 1, "the window must reach the end of the log");
    }

    public long startIndex() {
        return start.position().index();
    }

    public long lastIndex() {
        return lastIndex;
    }

    public LogPosition last() {
        return new LogPosition(term(lastIndex), lastIndex);
    }

    public long commitIndex() {
        return commitIndex;
    }

    /// Only the simulator's patches call this method.
    public long appliedIndex() {
        return appliedIndex;
    }

    /// Returns the index up to which the log is durable on this member's own disk.
    public long durableIndex() {
        return durableIndex;
    }

    /// The configuration of the last CONFIGURATION entry, committed or not (Raft §6: in force from
    /// the moment it is appended).
    public Configuration configuration() {
        return configurations.getLast().configuration;
    }

    public long configurationIndex() {
        return configurations.getLast().index;
    }

    /// The last configuration that is known to be committed.
    public Configuration committedConfiguration() {
        Configuration committed = start.configuration();
        for (ConfigurationAt each : configurations) {
            if (each.index <= commitIndex) {
                committed = each.configuration;
            }
        }
        return committed;
    }

    public boolean isConfigurationPending() {
        return configurationIndex() > commitIndex;
    }

    /// Returns the term of the entry at this index, or -1 if the index is before the start or after
    /// the end of the log.
    public long term(long index) {
        if (index < startIndex() || index > lastIndex) {
            return -1;
        }
        for (int i = terms.size() - 1; i >= 0; i--) {
            if (terms.get(i).firstIndex() <= index) {
                return terms.get(i).term();
            }
        }
        return start.position().term();
    }

    /// Returns the last position in this log whose index and term are both at most those of
    /// `limit`. This is the best guess of where this log matches another log that contains `limit`.
    public LogPosition lastNotAbove(LogPosition limit) {
        long index = Math.min(limit.index(), lastIndex);
        while (index > startIndex() && term(index) > limit.term()) {
            index = firstIndexOfRun(index) - 1;
        }
        index = Math.max(index, startIndex());
        return new LogPosition(term(index), index);
    }

    /// Returns the index at which the leader should next probe a peer whose hint is `limit`. It
    /// works like [#lastNotAbove], but returns an index before the start of this log if the two
    /// logs can match only in the compacted part.
    public long lastIndexThatMayMatch(LogPosition limit) {
        if (limit.index() < startIndex()) {
            return limit.index();
        }
        LogPosition last = lastNotAbove(limit);
        return last.term() > limit.term() ? startIndex() - 1 : last.index();
    }

    private long firstIndexOfRun(long index) {
        for (int i = terms.size() - 1; i >= 0; i--) {
            if (terms.get(i).firstIndex() <= index) {
                return Math.max(terms.get(i).firstIndex(), startIndex() + 1);
            }
        }
        return startIndex() + 1;
    }

    /// Appends entries. The first must directly follow an entry of this log. Any existing entries
    /// from its index on are replaced.
    public void append(List<LogEntry> entries) {
        long firstIndex = entries.getFirst().index();
        require(firstIndex > commitIndex, "a committed entry would be replaced");
        require(firstIndex <= lastIndex + 1, "a gap would be left");
        if (firstIndex <= lastIndex) {
            truncate(firstIndex);
        }
        for (LogEntry logEntry : entries) {
            if (terms.isEmpty() || terms.getLast().term() != logEntry.term()) {
                terms.add(new TermRun(logEntry.index(), logEntry.term()));
            }
            window.add(logEntry);
            if (logEntry.kind() == EntryKind.CONFIGURATION) {
                configurations.add(new ConfigurationAt(logEntry.index(), Configuration.decode(logEntry.payload())));
            }
        }
        lastIndex = entries.getLast().index();
    }

    private void truncate(long fromIndex) {
        window.truncate(fromIndex);
        while (!terms.isEmpty() && terms.getLast().firstIndex() >= fromIndex) {
            terms.removeLast();
        }
        while (configurations.getLast().index >= fromIndex) {
            configurations.removeLast();
        }
        lastIndex = fromIndex - 1;
        durableIndex = Math.min(durableIndex, lastIndex);
        // Truncated entries that are still being written must never count as durable, even if the same entries are
        // appended again. By then the journal has replaced them, and a crash may lose the second copy.
        for (Pending write : pending) {
            write.lastIndex = Math.min(write.lastIndex, lastIndex);
        }
    }

    /// Records that the write with this sequence number covers the log up to its current end.
    public void handedToJournal(long sequence) {
        pending.add(new Pending(sequence, lastIndex));
    }

    public boolean hasPendingWrites() {
        return !pending.isEmpty();
    }

    /// Records that all writes up to this sequence number are durable.
    public void persisted(long sequence) {
        while (!pending.isEmpty() && pending.peek().sequence <= sequence) {
            durableIndex = Math.max(durableIndex, pending.remove().lastIndex);
        }
        // This holds because a truncation lowers the durable index at once, even before it is written.
        require(durableIndex <= lastIndex, "durable beyond the end");
    }

    /// Moves the commit index up and returns the entries that became committed, as far as they are
    /// in memory.
    public List<LogEntry> commit(long index) {
        require(index >= commitIndex, "the commit index would decrease");
        require(index <= lastIndex, "an entry that is not in the log would be committed");
        List<LogEntry> committed =
                window.slice(Math.max(commitIndex + 1, window.firstIndex()), index + 1, Long.MAX_VALUE);
        commitIndex = index;
        return committed;
    }

    /// Records that the entries up to `index` are applied, and drops old entries from memory.
    ///
    /// @param neededFrom the index of the first entry that a peer may still need from this member
    public void applied(long index, long neededFrom) {
        require(index <= commitIndex, "an uncommitted entry was applied");
        appliedIndex = Math.max(appliedIndex, index);
        while (window.firstIndex() <= appliedIndex && window.bytes() > windowBytes(neededFrom)) {
            window.dropFirst();
        }
    }

    /// Returns how many bytes of entries to keep in memory now. Entries that all peers already have
    /// are kept only briefly, in case another member becomes leader. Keeping more would be costly,
    /// because medium-lived objects cause the most work for the garbage collector.
    private long windowBytes(long neededFrom) {
        return window.firstIndex() < neededFrom ? Math.min(KNOWN_MAX_BYTES, windowMaxBytes) : windowMaxBytes;
    }

    public long memoryBytes() {
        return window.bytes();
    }

    /// Returns whether the entry is in memory.
    public boolean isInWindow(long index) {
        return index >= window.firstIndex() && index < window.endIndex();
    }

    public LogEntry entry(long index) {
        return window.get(index);
    }

    /// Returns the entries in memory from `fromIndex` on, up to a total size of `maxBytes`. The
    /// first entry is returned even if it is larger.
    public List<LogEntry> slice(long fromIndex, long maxBytes) {
        return window.slice(fromIndex, lastIndex + 1, maxBytes);
    }

    /// Records that the journal was compacted, so that the log now starts after `point`.
    public void compacted(SnapshotMetadata point) {
        long index = point.position().index();
        if (index <= startIndex()) {
            return;
        }
        require(index <= appliedIndex, "compacted entries are not applied");
        require(term(index) == point.position().term(), "the log was compacted at another term");
        start = point;
        dropTermsBelow(index);
        dropConfigurationsBelow(index);
        while (window.firstIndex() <= index && window.endIndex() > window.firstIndex()) {
            window.dropFirst();
        }
    }

    private void dropTermsBelow(long index) {
        while (terms.size() > 1 && terms.get(1).firstIndex() <= index) {
            terms.removeFirst();
        }
    }

    private void dropConfigurationsBelow(long index) {
        Iterator<ConfigurationAt> all = configurations.iterator();
        long kept = startIndex();
        while (all.hasNext()) {
            ConfigurationAt next = all.next();
            if (next.index <= index) {
                kept = next.index;
            }
        }
        while (configurations.size() > 1 && configurations.getFirst().index < kept) {
            configurations.removeFirst();
        }
    }

    /// Discards the whole log, and restarts it after an installed snapshot.
    public void restart(SnapshotMetadata point) {
        long index = point.position().index();
        require(index >= commitIndex, "a snapshot would remove committed entries");
        start = point;
        terms.clear();
        configurations.clear();
        configurations.add(new ConfigurationAt(index, point.configuration()));
        window.clear(index + 1);
        lastIndex = index;
        // Keep the pending writes: one of them may contain a vote, and messages that depend on it must still wait.
        for (Pending write : pending) {
            write.lastIndex = Math.min(write.lastIndex, index);
        }
        durableIndex = index;
        commitIndex = index;
        appliedIndex = index;
    }

    private static void require(boolean condition, String invariant) {
        if (!condition) {
            throw new AssertionError("broken invariant of the log: " + invariant);
        }
    }
}
