package io.althing.node.runtime;

import io.althing.raft.Raft;
import io.althing.raft.RaftInput;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;

/// Asks Raft to transfer the leadership, or to change the set of members. Only a leader executes
/// these requests, and it refuses those that are not legal at the moment. The methods return no
/// result: poll [#consensus] or [Member#status] to see whether a request took effect.
public final class RaftControl {
    private final RaftLoop core;

    RaftControl(RaftLoop core) {
        this.core = core;
    }

    /// Transfers leadership to another voter (Raft thesis §3.10). Fails if that takes longer than
    /// an election timeout.
    public void transferLeadership(MemberId to) {
        core.postInput(new RaftInput.TransferLeadership(to));
    }

    /// Changes the members to `target`, through a joint configuration if more than one voter
    /// differs (Raft thesis §4.3). Refused while another change is in progress.
    public void changeConfiguration(Configuration target) {
        core.postInput(new RaftInput.ChangeConfiguration(NO_PROPOSAL_ID, target));
    }

    /// The state of consensus on this member. Its configuration is the last one in the log,
    /// committed or not.
    public Raft.RaftStatus consensus() {
        return core.status();
    }

    /// The proposal id for changes whose result is ignored. No batch of writes has this id.
    private static final long NO_PROPOSAL_ID = 0;
}
