package io.althing.gossip.message;

/// The status of an agent, as other agents see it. Within one incarnation, a status overrides those
/// that are declared before it.
public enum AgentStatus {
    ALIVE,
    /// The agent did not answer a probe. It has some time to refute the suspicion with a higher
    /// incarnation.
    SUSPECT,
    /// The agent did not refute a suspicion in time.
    FAILED,
    /// A majority of the agent's witnesses have confirmed its failure, and the registry has
    /// recorded it.
    RECORDED,
    /// The agent has stopped on purpose.
    LEFT;

    /// Whether the agent takes part in the protocol, as far as is known.
    public boolean isLive() {
        return this == ALIVE || this == SUSPECT;
    }
}
