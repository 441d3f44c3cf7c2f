package io.althing.raft;

import io.althing.raft.log.LogEntry;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.raft.log.TermRun;
import java.util.List;

/// The state that a member finds on its disk when it starts.
///
/// @param hardState the last durable term and vote
/// @param start the position up to which the log is compacted. Those entries exist only as state in
///     the state machine
/// @param terms the terms of all entries after `start`, in ascending order; empty if there are no
///     entries
/// @param lastIndex the index of the last entry, or that of `start` if there is none
/// @param configurations all CONFIGURATION entries after `start`, in ascending order, whether or
///     not they are committed
/// @param appliedIndex the last entry that the state machine has durably applied. All entries up to
///     it are committed
/// @param committedIndex an entry that was committed and durable before the start; 0 if none is
///     known. Raft never replaces the entries up to it
/// @param window the entries to keep in memory, normally from `appliedIndex + 1` to `lastIndex`.
///     The list may start later, but must then include at least the last entry: see
///     [RaftEffect.Commit]
public record RecoveredState(
        HardState hardState,
        SnapshotMetadata start,
        List<TermRun> terms,
        long lastIndex,
        List<LogEntry> configurations,
        long appliedIndex,
        long committedIndex,
        List<LogEntry> window) {
    public RecoveredState {
        terms = List.copyOf(terms);
        configurations = List.copyOf(configurations);
        window = List.copyOf(window);
    }
}
