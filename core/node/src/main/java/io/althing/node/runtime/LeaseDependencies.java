package io.althing.node.runtime;

import io.althing.node.LeaderInfo;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.node.environment.PeerMessage;
import io.althing.node.environment.PeerNetwork;
import io.althing.node.lease.LeaseManager;
import io.althing.raft.membership.MemberId;
import io.althing.store.StoreView;
import io.althing.store.command.Command;
import java.util.function.Consumer;

/// Connects the lease manager to the rest of the member.
record LeaseDependencies(Member member, RaftLoop core, PeerNetwork peerNetwork) implements LeaseManager.Dependencies {
    @Override
    public LeaderInfo leadership() {
        return core.leadership();
    }

    @Override
    public void awaitLinearizable(Consumer<Outcome<StoreView>> reply) {
        member.awaitLinearizable(reply);
    }

    @Override
    public void propose(Command command, Runnable ended) {
        member.write(command, _ -> ended.run());
    }

    @Override
    public void send(MemberId to, PeerMessage message) {
        peerNetwork.send(to, message);
    }
}
