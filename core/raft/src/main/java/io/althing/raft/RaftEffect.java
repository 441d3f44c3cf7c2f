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
    /// Write `hardState` (if any) and then `entries` to the journal, after all earlier writes.
    /// Report [RaftInput.Persisted] once they are durable. If the journal already has an entry at
    /// the first index, replace that entry and all later ones.
    ///
    /// @param whenDurable the messages to send only after this write is durable
    record Persist(long sequence, @Nullable HardState hardState, List<LogEntry> entries, List<Send> whenDurable)
            implements RaftEffect {
        public Persist {
            entries = List.copyOf(entries);
            whenDurable = List.copyOf(whenDurable);
        }
    }

    /// Send a message at once. It does not matter if it is lost.
    record Send(MemberId to, RaftMessage raftMessage) implements RaftEffect {}

    /// Apply these entries, which are now committed.
    ///
    /// They normally follow the previous `Commit` without a gap. After a restart, however, the
    /// entries before [RecoveredState#window] are left out, and the caller must read them from the
    /// journal when a later entry is committed. That always happens, because a leader commits an
    /// entry of its own term.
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

    /// Read entries from the journal for a peer that needs entries older than those in memory, and
    /// then report [RaftInput.EntriesFetched].
    record FetchEntries(MemberId peer, long fromIndex, int maxBytes) implements RaftEffect {}

    /// Send a snapshot of the state machine to a peer that needs compacted entries, and then report
    /// [RaftInput.SnapshotSent].
    ///
    /// @param from the member that should send the snapshot: this member, or a follower that is up
    ///     to date
    /// @param indexMin the snapshot must reach at least this index, so that the leader's log can
    ///     continue after it
    record SendSnapshot(MemberId to, MemberId from, long term, long indexMin) implements RaftEffect {}

    /// Install the received snapshot, restart the journal after it, then report
    /// [RaftInput.SnapshotInstalled].
    record InstallSnapshot(SnapshotMetadata point) implements RaftEffect {}

    /// This member's role, term or known leader may have changed.
    ///
    /// @param leader the leader of `term`; null if it is not known
    record RoleChanged(RaftRole role, long term, @Nullable MemberId leader) implements RaftEffect {}

    /// This configuration is now in force, starting at the entry `index`. After the log was
    /// truncated, it can be an older configuration again.
    record ConfigurationChanged(long index, Configuration configuration) implements RaftEffect {}

    /// An event for the operator's log.
    record Report(RaftEvent event) implements RaftEffect {}
}
