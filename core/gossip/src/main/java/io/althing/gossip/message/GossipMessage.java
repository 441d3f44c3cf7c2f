package io.althing.gossip.message;

/// Messages between agents. A packet carries several.
public sealed interface GossipMessage {
    /// Asks an agent for an [Ack].
    ///
    /// @param target the name of the agent that should answer. It is needed because another agent
    ///     may have taken over the address
    record Ping(long sequence, String target) implements GossipMessage {}

    /// Asks the receiver to ping an agent that did not answer the sender (SWIM §3.1).
    record ProbeRequest(long sequence, String target, String address) implements GossipMessage {}

    record Ack(long sequence) implements GossipMessage {}

    /// Reports that the target of a [ProbeRequest] did not answer. If the requester receives
    /// neither an [Ack] nor this message, the problem may lie with the requester itself (Lifeguard,
    /// section IV-A).
    record Nack(long sequence) implements GossipMessage {}

    /// A new status of an agent, which spreads from agent to agent.
    ///
    /// @param from the name of the agent that made the observation
    record Update(Agent agent, String from) implements GossipMessage {}

    /// A vote by which a witness confirms that an agent has failed. The witnesses of an agent are
    /// its successors in the ring of names.
    record FailureVote(String failed, long incarnation, String witness) implements GossipMessage {}
}
