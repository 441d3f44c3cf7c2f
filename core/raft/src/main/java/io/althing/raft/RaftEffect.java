package io.althing.raft;

import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the caller must do after a step. Effects are executed in the order in which they are
/// returned.
public sealed interface RaftEffect {
    /// Make `hardState` (if any) and `entries` durable, in this order and after all earlier ones,
    /// then report [RaftInput.Persisted]. If the first entry's index is not past the journal's end,
    /// everything from it on is replaced.
    ///
    /// @param whenDurable messages to send only once this write is durable
    record Persist(long sequence, @Nullable HardState hardState, List<LogEntry> entries, List<Send> whenDurable)
            implements RaftEffect {
        public Persist {
            entries = List.copyOf(entries);
            whenDurable = List.copyOf(whenDurable);
        }
    }

    /// Send at once; may be lost.
    record Send(MemberId to, RaftMessage raftMessage) implements RaftEffect {}

    /// These entries are committed: apply them. Contiguous with the previous commit, except that
    /// entries before [RecoveredState#window] are left out: read them from the journal when a later one comes.
    /// One always does, as a leader commits its whole log, which ends with an entry of its own term.
    record Commit(List<LogEntry> entries) implements RaftEffect {
        public Commit {
            entries = List.copyOf(entries);
        }
    }

    /// The proposal was appended to the leader's log at this position. It may still be lost.
    record Accepted(long proposalId, LogPosition position) implements RaftEffect {}

    /// The proposal was not appended and never will be.
    record Refused(long proposalId, RefusalReason reason) implements RaftEffect {}

    /// The read may be served once `index` is applied.
    record ReadReady(long readId, long index) implements RaftEffect {}

    record ReadRefused(long readId, RefusalReason reason) implements RaftEffect {}

    /// Read entries from the journal for a peer that needs entries older than those in memory; then
    /// report [RaftInput.EntriesFetched].
    record FetchEntries(MemberId peer, long fromIndex, int maxBytes) implements RaftEffect {}

    /// The peer needs compacted entries: have a snapshot of the state machine sent to it, then
    /// report [RaftInput.SnapshotSent].
    ///
    /// @param from the member that should send it: this one, or a follower that is up to date
    /// @param indexMin the lowest index of a snapshot after which the log can continue
    record SendSnapshot(MemberId to, MemberId from, long term, long indexMin) implements RaftEffect {}

    /// Install the received snapshot, restart the journal after it, then report
    /// [RaftInput.SnapshotInstalled].
    record InstallSnapshot(SnapshotMetadata point) implements RaftEffect {}

    /// @param leader the leader of `term`, if known
    record RoleChanged(RaftRole role, long term, @Nullable MemberId leader) implements RaftEffect {}

    /// This configuration is in force from `index` on. After a truncation this can be an older one.
    record ConfigurationChanged(long index, Configuration configuration) implements RaftEffect {}

    /// An event for the operator's log.
    record Report(RaftEvent event) implements RaftEffect {}
}
