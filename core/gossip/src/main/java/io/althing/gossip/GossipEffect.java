package io.althing.gossip;

import io.althing.gossip.message.Agent;
import io.althing.gossip.message.GossipMessage;
import java.util.List;

/// What the caller must do after a step.
public sealed interface GossipEffect {
    /// Send one packet; it may be lost.
    record Send(String to, List<GossipMessage> messages) implements GossipEffect {}

    /// Exchange tables with this agent over a reliable connection: send [Gossip#agents], and report
    /// the response as [GossipInput.TableReceived].
    record Exchange(String to) implements GossipEffect {}

    /// An agent joined, is suspected, failed, left or came back.
    record Changed(Agent agent) implements GossipEffect {}

    /// A majority of the agents that monitor this agent (its *witnesses*) have found that it
    /// failed. The caller must record this in the service registry, unless another witness already
    /// has, and then report [GossipInput.FailureRecorded]. This effect is repeated until then.
    record RecordFailure(Agent agent) implements GossipEffect {}

    /// Other agents had declared this agent failed or gone, and it is now announcing that it is
    /// alive.
    record Refuted(Agent self) implements GossipEffect {}

    /// Gossip lists this agent's name with another address. That is normal once after the agent has
    /// moved. Otherwise two agents have the same name.
    record NameConflict(String address) implements GossipEffect {}

    /// The announcement that this agent is leaving has been sent often enough, so the agent can
    /// stop.
    record LeaveSent() implements GossipEffect {}
}
