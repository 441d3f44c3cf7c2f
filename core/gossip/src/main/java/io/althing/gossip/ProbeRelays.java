package io.althing.gossip;

import io.althing.gossip.message.GossipMessage;
import java.util.Iterator;
import java.util.SortedMap;
import java.util.TreeMap;

/// Performs indirect probes: pings an agent at the request of another agent, and reports the result
/// (SWIM §3.1).
final class ProbeRelays {
    /// The fraction of the probe timeout after which the requester is told that the target has not
    /// answered (a `Nack`). It is below 1, so that the `Nack` arrives before the requester's probe
    /// ends (Lifeguard, section IV-A).
    private static final double NACK_PART_OF_TIMEOUT = 0.8;

    /// The maximum number of indirect probes in progress. Further requests are ignored.
    private static final int RELAYS_MAX = 1_000;

    private final GossipState state;
    private final SortedMap<Long, Relay> relays = new TreeMap<>();

    /// An indirect probe in progress.
    ///
    /// @param requester the address of the agent that requested it
    /// @param sequence the sequence number of that request
    private record Relay(String requester, long sequence, long nackNanos) {}

    ProbeRelays(GossipState state) {
        this.state = state;
    }

    long wakeNanos() {
        return relays.isEmpty()
                ? Long.MAX_VALUE
                : relays.firstEntry().getValue().nackNanos();
    }

    void onRequest(String requester, GossipMessage.ProbeRequest request) {
        if (relays.size() >= RELAYS_MAX) {
            return;
        }
        long sequence = state.nextSequence();
        long nackNanos = state.nowNanos + (long) (NACK_PART_OF_TIMEOUT * state.options.probeTimeoutNanos());
        relays.put(sequence, new Relay(requester, request.sequence(), nackNanos));
        state.send(request.address(), new GossipMessage.Ping(sequence, request.target()));
    }

    void onAck(long sequence) {
        Relay relay = relays.remove(sequence);
        if (relay != null) {
            state.send(relay.requester(), new GossipMessage.Ack(relay.sequence()));
        }
    }

    void tick() {
        for (Iterator<Relay> all = relays.values().iterator(); all.hasNext(); ) {
            Relay relay = all.next();
            if (relay.nackNanos() <= state.nowNanos) {
                all.remove();
                state.send(relay.requester(), new GossipMessage.Nack(relay.sequence()));
            }
        }
    }
}
