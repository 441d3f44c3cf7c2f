package io.althing.raft.script;

import io.althing.raft.HardState;
import io.althing.raft.Raft;
import io.althing.raft.RaftEffect;
import io.althing.raft.RaftInput;
import io.althing.raft.RaftOptions;
import io.althing.raft.RecoveredState;
import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.raft.log.TermRun;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A Raft core with its disk and its pending effects.
public final class ScriptedNode {
    /// Predictable random numbers: member n waits for (1 + n/10) T.
    record Draws(MemberId id) implements RandomGenerator {
        @Override
        public long nextLong() {
            throw new UnsupportedOperationException("only bounded draws are made");
        }

        @Override
        public long nextLong(long bound) {
            return bound * (id.value() % 10) / 10;
        }
    }

    final MemberId id;
    private final RaftOptions options;
    private final RandomGenerator random;
    private HardState hardState = HardState.INITIAL;
    private SnapshotMetadata start;
    private final List<LogEntry> durable = new ArrayList<>();
    private long appliedIndex;

    @Nullable
    Raft raft;

    final ArrayDeque<RaftEffect.Persist> unsynced = new ArrayDeque<>();
    final ArrayDeque<LogEntry> unapplied = new ArrayDeque<>();
    final ArrayDeque<RaftEffect.FetchEntries> fetches = new ArrayDeque<>();
    final ArrayDeque<RaftEffect.SendSnapshot> snapshotsToSend = new ArrayDeque<>();

    @Nullable
    SnapshotMetadata toInstall;

    ScriptedNode(
            MemberId id,
            RaftOptions options,
            RandomGenerator random,
            Configuration initialConfiguration,
            long nowNanos) {
        this.id = id;
        this.options = options;
        this.random = random;
        this.start = new SnapshotMetadata(LogPosition.ZERO, initialConfiguration);
        start(nowNanos);
    }

    /// Starts from the content of the disk.
    void start(long nowNanos) {
        long last =
                durable.isEmpty() ? start.position().index() : durable.getLast().index();
        appliedIndex = Math.max(start.position().index(), Math.min(appliedIndex, last));
        List<TermRun> terms = new ArrayList<>();
        for (LogEntry logEntry : durable) {
            if (terms.isEmpty() || terms.getLast().term() != logEntry.term()) {
                terms.add(new TermRun(logEntry.index(), logEntry.term()));
            }
        }
        List<LogEntry> configurations = durable.stream()
                .filter(logEntry -> logEntry.kind() == EntryKind.CONFIGURATION)
                .toList();
        List<LogEntry> window = durable.stream()
                .filter(logEntry -> logEntry.index() > appliedIndex)
                .toList();
        raft = new Raft(
                id,
                options,
                random,
                new RecoveredState(hardState, start, terms, last, configurations, appliedIndex, 0, window),
                nowNanos);
    }

    /// The process ends; unsynced data is lost.
    void crash() {
        raft = null;
        unsynced.clear();
        unapplied.clear();
        fetches.clear();
        snapshotsToSend.clear();
        toInstall = null;
    }

    public boolean isUp() {
        return raft != null;
    }

    public Raft raft() {
        if (raft == null) {
            throw new IllegalStateException(id + " is down");
        }
        return raft;
    }

    public Raft.RaftStatus status() {
        return raft().status();
    }

    public long appliedIndex() {
        return appliedIndex;
    }

    /// The entries that remain after a crash.
    public List<LogEntry> durableLog() {
        return List.copyOf(durable);
    }

    public HardState durableState() {
        return hardState;
    }

    /// Syncs the oldest write.
    RaftEffect.Persist sync() {
        RaftEffect.Persist persist = unsynced.remove();
        if (persist.hardState() != null) {
            hardState = persist.hardState();
        }
        write(durable, persist.entries());
        return persist;
    }

    private static void write(List<LogEntry> log, List<LogEntry> entries) {
        for (LogEntry logEntry : entries) {
            log.removeIf(old -> old.index() >= logEntry.index());
            log.add(logEntry);
        }
    }

    /// Applies all that is committed; returns the index reached.
    long apply() {
        while (!unapplied.isEmpty()) {
            appliedIndex = unapplied.remove().index();
        }
        return appliedIndex;
    }

    RaftInput.EntriesFetched fetch() {
        RaftEffect.FetchEntries fetch = fetches.remove();
        List<LogEntry> written = new ArrayList<>(durable);
        unsynced.forEach(persist -> write(written, persist.entries()));
        List<LogEntry> entries = written.stream()
                .filter(logEntry -> logEntry.index() >= fetch.fromIndex())
                .toList();
        boolean isFound = !entries.isEmpty() && entries.getFirst().index() == fetch.fromIndex();
        return new RaftInput.EntriesFetched(fetch.peer(), fetch.fromIndex(), isFound ? entries : List.of());
    }

    /// A snapshot of the applied state.
    SnapshotMetadata snapshot() {
        return pointAt(appliedIndex);
    }

    SnapshotMetadata pointAt(long index) {
        Configuration configuration = start.configuration();
        LogPosition position = start.position();
        for (LogEntry logEntry : durable) {
            if (logEntry.index() > index) {
                break;
            }
            position = logEntry.position();
            if (logEntry.kind() == EntryKind.CONFIGURATION) {
                configuration = Configuration.decode(logEntry.payload());
            }
        }
        return new SnapshotMetadata(position, configuration);
    }

    RaftInput.Compacted compact(long index) {
        SnapshotMetadata point = pointAt(index);
        start = point;
        durable.removeIf(logEntry -> logEntry.index() <= index);
        return new RaftInput.Compacted(point);
    }

    RaftInput.SnapshotInstalled install() {
        SnapshotMetadata point = toInstall;
        if (point == null) {
            throw new IllegalStateException(id + " has nothing to install");
        }
        toInstall = null;
        start = point;
        durable.clear();
        unapplied.clear();
        appliedIndex = point.position().index();
        return new RaftInput.SnapshotInstalled(point);
    }
}
