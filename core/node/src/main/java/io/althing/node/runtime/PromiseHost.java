package io.althing.node.runtime;

import io.althing.node.membership.ClusterMembership;
import io.althing.node.recovery.PromiseCheck;
import io.althing.raft.Raft;
import io.althing.raft.RaftInput;
import io.althing.raft.membership.MemberId;
import io.althing.store.Store;
import io.althing.store.cluster.MembershipState;
import java.util.function.Supplier;

/// Gives the [PromiseCheck] access to the other parts of the member.
record PromiseHost(RaftLoop core, JournalWriter journal, ClusterMembership members, Supplier<Store> store)
        implements PromiseCheck.Host {
    @Override
    public void step(RaftInput input) {
        core.step(input);
    }

    @Override
    public MembershipState membership() {
        return store.get().membership();
    }

    @Override
    public String nameOf(MemberId member) {
        return members.nameOf(member);
    }

    @Override
    public long submittedSequence() {
        return journal.submittedSequence();
    }

    @Override
    public long durableSequence() {
        return journal.durableSequence();
    }

    @Override
    public Raft.RaftStatus submittedStatus() {
        // The loop publishes its status right after it has handed the writes of a batch to the journal.
        return core.status();
    }
}
