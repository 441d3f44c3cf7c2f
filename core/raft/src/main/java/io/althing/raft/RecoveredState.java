package io.althing.raft;

import io.althing.raft.log.LogEntry;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.raft.log.TermRun;
import java.util.List;

/// The state that a member finds on its disk when it starts.
///
/// @param hardState the last durable term and vote
/// @param start entries up to this point are compacted and exist in the state machine only
/// @param terms the terms of all entries after `start`, as ascending runs; empty if there are none
/// @param lastIndex index of the last entry, or that of `start`
/// @param configurations every CONFIGURATION entry after `start`, ascending, committed or not
/// @param appliedIndex the last entry that the state machine has applied durably; everything up to
///     it is committed
/// @param window the entries from `appliedIndex + 1` to `lastIndex`. It may begin later, with the last
///     entry at the latest: see [RaftEffect.Commit]
public record RecoveredState(
        HardState hardState,
        SnapshotMetadata start,
        List<TermRun> terms,
        long lastIndex,
        List<LogEntry> configurations,
        long appliedIndex,
        List<LogEntry> window) {
    public RecoveredState {
        terms = List.copyOf(terms);
        configurations = List.copyOf(configurations);
        window = List.copyOf(window);
    }
}
