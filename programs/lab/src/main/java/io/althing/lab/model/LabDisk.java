package io.althing.lab.model;

import io.althing.raft.HardState;
import io.althing.raft.RaftEffect;
import io.althing.raft.RaftInput;
import io.althing.raft.RecoveredState;
import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.raft.log.TermRun;
import io.althing.raft.membership.Configuration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/// The simulated disk of a Raft member. It holds the log and the hard state, and survives a
/// simulated crash.
public final class LabDisk {
    private final Configuration founders;
    private final List<LogEntry> log = new ArrayList<>();
    private HardState hardState = HardState.INITIAL;
    private long appliedIndex;

    public LabDisk(Configuration founders) {
        this.founders = founders;
    }

    /// Executes the disk and network work that an effect of Raft requests.
    ///
    /// @param inputs receives the inputs that Raft must get next, such as the confirmation of a
    ///     write
    /// @param network receives the messages to send
    /// @param observer is called with every effect, so that it can apply committed entries
    public void execute(
            RaftEffect effect,
            Deque<RaftInput> inputs,
            Consumer<RaftEffect.Send> network,
            Consumer<RaftEffect> observer) {
        observer.accept(effect);
        switch (effect) {
            case RaftEffect.Persist persist -> {
                persist(persist);
                persist.whenDurable().forEach(network);
                inputs.add(new RaftInput.Persisted(persist.sequence()));
            }
            case RaftEffect.Send send -> network.accept(send);
            case RaftEffect.Commit(var entries) ->
                inputs.add(new RaftInput.Applied(entries.getLast().index()));
            case RaftEffect.FetchEntries(var peer, var fromIndex, var _) ->
                inputs.add(new RaftInput.EntriesFetched(peer, fromIndex, from(fromIndex)));
            case RaftEffect.SendSnapshot _, RaftEffect.InstallSnapshot _ ->
                throw new IllegalStateException("a log that is never cut needs no snapshot");
            default -> {}
        }
    }

    private void persist(RaftEffect.Persist persist) {
        if (persist.hardState() != null) {
            hardState = persist.hardState();
        }
        for (LogEntry logEntry : persist.entries()) {
            while (log.size() >= logEntry.index()) {
                log.removeLast();
            }
            log.add(logEntry);
        }
    }

    public void applied(long index) {
        appliedIndex = index;
    }

    public List<LogEntry> log() {
        return log;
    }

    public HardState hardState() {
        return hardState;
    }

    private List<LogEntry> from(long index) {
        return List.copyOf(log.subList((int) Math.min(index - 1, log.size()), log.size()));
    }

    public RecoveredState recovered() {
        List<TermRun> runs = new ArrayList<>();
        for (LogEntry logEntry : log) {
            if (runs.isEmpty() || runs.getLast().term() != logEntry.term()) {
                runs.add(new TermRun(logEntry.index(), logEntry.term()));
            }
        }
        List<LogEntry> configurations = log.stream()
                .filter(logEntry -> logEntry.kind() == EntryKind.CONFIGURATION)
                .toList();
        SnapshotMetadata start = new SnapshotMetadata(LogPosition.ZERO, founders);
        return new RecoveredState(
                hardState, start, runs, log.size(), configurations, appliedIndex, 0, from(appliedIndex + 1));
    }
}
