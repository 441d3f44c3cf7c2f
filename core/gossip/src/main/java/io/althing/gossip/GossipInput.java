package io.althing.gossip;

import io.althing.gossip.message.Agent;
import io.althing.gossip.message.GossipMessage;
import java.util.List;

/// An event that the caller passes to [Gossip#step].
public sealed interface GossipInput {
    /// Only time has passed.
    record Tick() implements GossipInput {}

    /// A packet has arrived.
    ///
    /// @param from the address of the sender
    record Received(String from, List<GossipMessage> messages) implements GossipInput {}

    /// Another agent has sent its whole table, either in response to a [GossipEffect.Exchange] or
    /// to start an exchange itself.
    record TableReceived(Iterable<Agent> agents) implements GossipInput {}

    /// The registry has recorded the failure that [GossipEffect.RecordFailure] named.
    record FailureRecorded(Agent agent) implements GossipInput {}

    /// Starts to announce that this agent is leaving. [GossipEffect.LeaveSent] reports when that is
    /// done.
    record Leave() implements GossipInput {}
}
