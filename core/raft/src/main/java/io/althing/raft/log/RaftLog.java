package io.althing.raft.log;

import io.althing.raft.membership.Configuration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/// The log as consensus needs it: the terms of all entries, the newest entries in memory, and the
/// applied, committed and durable index.
///
/// Always `start <= applied <= commit <= last`, and `durable <= last`. Everything above `applied`
/// is in memory, except for what a start has left in the journal.
public final class RaftLog {
    /// Entries handed to the journal and not yet reported durable.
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

    /// @param applied the last entry that is applied, and therefore committed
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

    public SnapshotMetadata start() {
        return start;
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

    public long appliedIndex() {
        return appliedIndex;
    }

    /// This member's own disk holds the log up to here.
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

    /// Returns the term at an index from the start to the end of the log, or -1 outside.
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

    /// Returns the last position not after `limit` whose term is not above `limit`'s. This is the
    /// best guess of a position that this log shares with another log that has `limit`.
    public LogPosition lastNotAbove(LogPosition limit) {
        long index = Math.min(limit.index(), lastIndex);
        while (index > startIndex() && term(index) > limit.term()) {
            index = firstIndexOfRun(index) - 1;
        }
        index = Math.max(index, startIndex());
        return new LogPosition(term(index), index);
    }

    /// Like [#lastNotAbove], for a peer whose log must be brought up to this one: returns an index
    /// before the start if the logs can only match in the compacted part.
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

    /// Appends entries. The first follows directly on an entry of this log; conflicting entries are
    /// replaced.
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
        // Entries that were handed to the journal and are truncated here must never count as
        // durable, even if the same entries are appended again later: the journal will have
        // replaced them by then, and may lose the second copy.
        for (Pending write : pending) {
            write.lastIndex = Math.min(write.lastIndex, lastIndex);
        }
    }

    /// The journal was given everything up to the end of the log under this number.
    public void handedToJournal(long sequence) {
        pending.add(new Pending(sequence, lastIndex));
    }

    public boolean hasPendingWrites() {
        return !pending.isEmpty();
    }

    /// All writes up to this number are durable.
    public void persisted(long sequence) {
        while (!pending.isEmpty() && pending.peek().sequence <= sequence) {
            durableIndex = Math.max(durableIndex, pending.remove().lastIndex);
        }
        // A truncation that is not durable yet still reduces what an earlier write made durable.
        require(durableIndex <= lastIndex, "durable beyond the end");
    }

    /// Moves the commit index up and returns the entries that became committed, as far as they are in
    /// memory.
    public List<LogEntry> commit(long index) {
        require(index >= commitIndex, "the commit index would decrease");
        require(index <= lastIndex, "an entry that is not in the log would be committed");
        List<LogEntry> committed =
                window.slice(Math.max(commitIndex + 1, window.firstIndex()), index + 1, Long.MAX_VALUE);
        commitIndex = index;
        return committed;
    }

    /// @param neededFrom the first entry that a peer may still need from this member
    public void applied(long index, long neededFrom) {
        require(index <= commitIndex, "an uncommitted entry was applied");
        appliedIndex = Math.max(appliedIndex, index);
        while (window.firstIndex() <= appliedIndex && window.bytes() > windowBytes(neededFrom)) {
            window.dropFirst();
        }
    }

    /// Entries that all peers have are kept only for a moment, in case another member becomes the
    /// leader. Objects that live long before they are dropped cost the most in garbage collection.
    private long windowBytes(long neededFrom) {
        return window.firstIndex() < neededFrom ? Math.min(KNOWN_MAX_BYTES, windowMaxBytes) : windowMaxBytes;
    }

    /// Returns whether the entry is in memory.
    public boolean isInWindow(long index) {
        return index >= window.firstIndex() && index < window.endIndex();
    }

    public LogEntry entry(long index) {
        return window.get(index);
    }

    /// Returns entries in memory from `fromIndex` on: at least one if there is one, then up to
    /// `maxBytes`.
    public List<LogEntry> slice(long fromIndex, long maxBytes) {
        return window.slice(fromIndex, lastIndex + 1, maxBytes);
    }

    /// The journal was compacted: the log starts after `point`.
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

    /// A snapshot replaces the whole log.
    public void restart(SnapshotMetadata point) {
        long index = point.position().index();
        require(index >= commitIndex, "a snapshot would remove committed entries");
        start = point;
        terms.clear();
        configurations.clear();
        configurations.add(new ConfigurationAt(index, point.configuration()));
        window.clear(index + 1);
        lastIndex = index;
        // Pending writes stay pending: a vote may be among them, and no message that depends on it
        // may leave earlier.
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
