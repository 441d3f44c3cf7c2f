package io.althing.gossip.message;

/// The status of an agent, as other agents see it. If two reports have the same
/// [Agent#incarnation()], the status that is declared later in this enum wins.
public enum AgentStatus {
    ALIVE,
    /// The agent did not answer a probe. It has some time to show that it is alive, by announcing a
    /// higher [Agent#incarnation()].
    SUSPECT,
    /// The agent did not refute a suspicion in time.
    FAILED,
    /// A majority of the agents that monitor this agent have confirmed its failure, and the service
    /// registry has recorded it.
    RECORDED,
    /// The agent has stopped on purpose.
    LEFT;

    /// Whether the agent takes part in the protocol, as far as is known.
    public boolean isLive() {
        return this == ALIVE || this == SUSPECT;
    }
}
