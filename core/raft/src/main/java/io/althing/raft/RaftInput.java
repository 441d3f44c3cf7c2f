package io.althing.raft;

import io.althing.raft.log.LogEntry;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import java.util.List;

/// An event that the caller passes to [Raft#step].
public sealed interface RaftInput {
    /// Only time has passed.
    record Tick() implements RaftInput {}

    record Received(MemberId from, RaftMessage raftMessage) implements RaftInput {}

    /// Clients' commands; each becomes one log entry. Each is answered with [RaftEffect.Accepted]
    /// or [RaftEffect.Refused].
    record Propose(List<Proposal> proposals) implements RaftInput {
        public Propose {
            proposals = List.copyOf(proposals);
        }
    }

    /// One command for the log.
    ///
    /// @param id chosen by the proposer, and returned with the answer
    /// @param onlyInTerm the proposal is refused unless this member leads in exactly this term; 0
    ///     allows any term. A proposal that is bound to a term can never be appended in a later
    ///     one, so the proposer can safely retry it once that term is over
    record Proposal(long id, long onlyInTerm, byte[] payload) {}

    /// A linearizable read. Answered with [RaftEffect.ReadReady] or [RaftEffect.ReadRefused].
    record Read(long readId) implements RaftInput {}

    /// All [RaftEffect.Persist]s up to this sequence number are durable.
    record Persisted(long sequence) implements RaftInput {}

    /// The state machine has applied everything up to this index.
    record Applied(long index) implements RaftInput {}

    /// The result of [RaftEffect.FetchEntries].
    ///
    /// @param entries contiguous from `fromIndex`; empty if they are no longer in the log
    record EntriesFetched(MemberId peer, long fromIndex, List<LogEntry> entries) implements RaftInput {
        public EntriesFetched {
            entries = List.copyOf(entries);
        }
    }

    /// The log was compacted: everything up to this point exists in the state machine only.
    record Compacted(SnapshotMetadata point) implements RaftInput {}

    /// The transfer that [RaftEffect.SendSnapshot] requested has ended.
    ///
    /// @param index the index of the snapshot that was sent; 0 if none could be sent
    record SnapshotSent(MemberId to, long index, boolean isDelivered) implements RaftInput {}

    /// A complete, verified snapshot has arrived and is not installed yet. It holds committed state
    /// only, so neither its sender nor the current leader matters.
    record SnapshotReceived(SnapshotMetadata point) implements RaftInput {}

    /// The snapshot of [RaftEffect.InstallSnapshot] is installed durably, in store and journal.
    record SnapshotInstalled(SnapshotMetadata point) implements RaftInput {}

    /// Asks the leader to change the members to `target`. If more than one voter differs, the
    /// change goes through a joint configuration (thesis §4.3).
    record ChangeConfiguration(long proposalId, Configuration target) implements RaftInput {
        public ChangeConfiguration {
            if (target.isJoint()) {
                throw new IllegalArgumentException("the target of a change must not be joint");
            }
        }
    }

    record TransferLeadership(MemberId to) implements RaftInput {}

    /// Says whether this member should let the other members win elections. If so, it campaigns
    /// only after they have had several election timeouts to elect a leader. It still votes.
    record DeferElections(boolean isDeferring) implements RaftInput {}

    /// Says whether another voter would be a better leader, and is expected to campaign. If so,
    /// this member lets one election timeout pass, so that it campaigns after the others. Unlike
    /// with [DeferElections], it campaigns at once when it sees that the others cannot win.
    record YieldElections(boolean isYielding) implements RaftInput {}

    /// This member has forgotten votes or acknowledgements. It leaves all majorities until it reports
    /// [RaftEvent.Rejoined]: see [Abstention]. Raft does not store this state, so the caller must
    /// repeat the input after a restart.
    ///
    /// @param barrierId a number that this member has never used before, not even in a forgotten run
    record Abstain(long barrierId) implements RaftInput {}

    /// The connection to this peer broke: messages in flight are probably lost.
    record Unreachable(MemberId peer) implements RaftInput {}

    /// The peer's port refuses connections: its process has probably ended. A false report is
    /// harmless.
    record PeerDown(MemberId peer) implements RaftInput {}
}
