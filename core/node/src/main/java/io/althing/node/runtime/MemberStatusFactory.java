package io.althing.node.runtime;

import io.althing.node.Member;
import io.althing.node.MemberOptions;
import io.althing.raft.Raft;
import io.althing.store.cluster.AppliedPosition;

/// Creates the status of a member from the state that its threads have published.
final class MemberStatusFactory {
    private MemberStatusFactory() {}

    /// Combines the status of Raft and of the store.
    ///
    /// @param leaderId the id of the leader; 0 if no leader is known
    static Member.MemberStatus of(MemberOptions options, Raft.RaftStatus raft, long leaderId, AppliedPosition applied) {
        return new Member.MemberStatus(
                options.clusterId(),
                options.self().value(),
                options.name(),
                raft.role(),
                leaderId,
                raft.term(),
                raft.last().index(),
                raft.commitIndex(),
                applied.index(),
                applied.revision(),
                applied.stateHash(),
                !raft.configuration().isVoter(options.self()),
                options.consensus().electionTimeout().toMillis());
    }
}
