package io.althing.gossip;

import java.util.concurrent.TimeUnit;

/// The timing and the limits of the gossip protocol. All agents should use the same values.
///
/// @param probeIntervalNanos the time between two probes of one agent (SWIM §3.1: protocol period)
/// @param probeTimeoutNanos if a ping has no answer after this time, other agents are asked to
///     probe the target. It should be longer than most round trips (SWIM §3.1)
/// @param indirectProbes how many other agents are asked (SWIM §3.1: k)
/// @param suspicionMultiplier a suspicion lasts at least this many probe intervals, times log10 of
///     the number of agents (SWIM §4.2; Lifeguard, section IV-B: alpha)
/// @param suspicionMaxMultiplier a suspicion that no other agent confirms lasts this many times the
///     minimum (Lifeguard, section IV-B: beta)
/// @param gossipIntervalNanos the time between packets that carry only updates
/// @param gossipFanout how many agents receive such a packet each time
/// @param retransmitMultiplier each update is sent this many times log10 of the number of agents
///     (SWIM §4.1: lambda)
/// @param exchangeIntervalNanos the time between exchanges of whole tables, for up to 32 agents.
///     With more agents the time grows, to limit the load
/// @param localHealthMax the largest factor by which an agent stretches its probe times when it
///     seems to be slow itself (Lifeguard, section IV-A: S)
/// @param failedContactNanos how long updates are still sent to a failed agent, so that it can
///     refute its failure
/// @param forgetNanos how long a failed or departed agent is remembered. Until then, agents try to
///     reach the failed ones, so that the two sides of a network partition find each other again
/// @param packetBytesMax the maximum size of a packet. It should fit into one Ethernet frame, to
///     avoid fragmentation
public record GossipOptions(
        long probeIntervalNanos,
        long probeTimeoutNanos,
        int indirectProbes,
        int suspicionMultiplier,
        int suspicionMaxMultiplier,
        long gossipIntervalNanos,
        int gossipFanout,
        int retransmitMultiplier,
        long exchangeIntervalNanos,
        int localHealthMax,
        long failedContactNanos,
        long forgetNanos,
        int packetBytesMax) {
    /// For agents in one data centre. The values are those of memberlist for a local network.
    public static final GossipOptions LAN = new GossipOptions(
            TimeUnit.SECONDS.toNanos(1),
            TimeUnit.MILLISECONDS.toNanos(500),
            3,
            4,
            6,
            TimeUnit.MILLISECONDS.toNanos(200),
            3,
            4,
            TimeUnit.SECONDS.toNanos(30),
            8,
            TimeUnit.SECONDS.toNanos(30),
            TimeUnit.HOURS.toNanos(24),
            1_400);

    private static final int EXCHANGE_AGENTS = 32;

    /// Returns how many times an agent sends each update, in a cluster of this size.
    int transmissions(int agents) {
        return retransmitMultiplier * (int) Math.ceil(Math.log10(agents + 1));
    }

    long suspicionMinNanos(int agents) {
        return (long) (suspicionMultiplier * Math.max(1, Math.log10(Math.max(1, agents))) * probeIntervalNanos);
    }

    long exchangeIntervalNanos(int agents) {
        double doublings = Math.log((double) agents / EXCHANGE_AGENTS) / Math.log(2);
        return exchangeIntervalNanos * (1 + (long) Math.ceil(Math.max(0, doublings)));
    }
}
