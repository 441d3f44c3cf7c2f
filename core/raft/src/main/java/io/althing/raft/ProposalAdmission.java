package io.althing.raft;

import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import io.althing.raft.membership.Configuration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides whether a command or a change of the members is appended to the log, or refused.
final class ProposalAdmission {
    private final RaftState raftState;
    private final LeaderReplication leaderReplication;

    ProposalAdmission(RaftState raftState, LeaderReplication leaderReplication) {
        this.raftState = raftState;
        this.leaderReplication = leaderReplication;
    }

    void propose(List<RaftInput.Proposal> proposals) {
        if (!(raftState.role() instanceof LeaderState leaderState)) {
            RefusalReason reason = raftState.leader() == null ? RefusalReason.NO_LEADER : RefusalReason.NOT_LEADER;
            proposals.forEach(proposal -> raftState.out.add(new RaftEffect.Refused(proposal.id(), reason)));
            return;
        }
        List<LogEntry> entries = new ArrayList<>(proposals.size());
        long bytes = leaderState.uncommittedBytes;
        for (RaftInput.Proposal proposal : proposals) {
            RefusalReason refusalReason = refusal(leaderState, proposal, bytes);
            if (refusalReason != null) {
                raftState.out.add(new RaftEffect.Refused(proposal.id(), refusalReason));
                continue;
            }
            long index = raftState.log.lastIndex() + 1 + entries.size();
            LogEntry logEntry = new LogEntry(raftState.term(), index, EntryKind.COMMAND, proposal.payload());
            entries.add(logEntry);
            bytes += logEntry.sizeBytes();
            raftState.out.add(new RaftEffect.Accepted(proposal.id(), logEntry.position()));
        }
        if (!entries.isEmpty()) {
            leaderReplication.append(leaderState, entries);
        }
    }

    private @Nullable RefusalReason refusal(
            LeaderState leaderState, RaftInput.Proposal proposal, long uncommittedBytes) {
        if (proposal.onlyInTerm() != 0 && proposal.onlyInTerm() != raftState.term()) {
            return RefusalReason.NOT_LEADER;
        }
        if (leaderState.transferTarget != null) {
            return RefusalReason.TRANSFERRING;
        }
        return uncommittedBytes >= raftState.options.uncommittedMaxBytes() ? RefusalReason.OVERLOADED : null;
    }

    void changeConfiguration(long proposalId, Configuration target) {
        if (!(raftState.role() instanceof LeaderState leaderState)) {
            raftState.out.add(new RaftEffect.Refused(proposalId, RefusalReason.NOT_LEADER));
            return;
        }
        Configuration current = raftState.log.configuration();
        boolean isPending =
                raftState.log.isConfigurationPending() || current.isJoint() || !leaderState.hasCommittedInTerm();
        if (isPending || target.voters().isEmpty() || leaderState.transferTarget != null) {
            RefusalReason reason = isPending
                    ? RefusalReason.CHANGE_PENDING
                    : target.voters().isEmpty() ? RefusalReason.BAD_CONFIGURATION : RefusalReason.TRANSFERRING;
            raftState.out.add(new RaftEffect.Refused(proposalId, reason));
            return;
        }
        long index = raftState.log.lastIndex() + 1;
        raftState.out.add(new RaftEffect.Accepted(proposalId, new LogPosition(raftState.term(), index)));
        leaderReplication.appendConfiguration(leaderState, current.nextStepTo(target));
    }
}
