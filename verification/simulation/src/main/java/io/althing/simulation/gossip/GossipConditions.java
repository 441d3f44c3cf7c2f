package io.althing.simulation.gossip;

/// The packet loss and the pauses that simulated agents suffer.
///
/// @param loss the fraction of packets that are lost, from 0 to 1
/// @param slowAgents the number of agents that pause regularly; a paused agent processes nothing
/// @param pauseNanos the length of each pause
/// @param activeNanos the time between two pauses
public record GossipConditions(double loss, int slowAgents, long pauseNanos, long activeNanos) {
    public static final GossipConditions GOOD = new GossipConditions(0, 0, 0, 1);

    public static GossipConditions loss(double loss) {
        return new GossipConditions(loss, 0, 0, 1);
    }

    boolean isSlow(int agent) {
        return agent < slowAgents;
    }

    /// Returns the time at which an agent processes an input that arrives at `nowNanos`. If the
    /// agent is paused, that is the end of its pause.
    ///
    /// @param agent the agent's number; the slow agents have the lowest numbers, and their pauses
    ///     are staggered
    long processedNanos(int agent, long nowNanos) {
        if (!isSlow(agent)) {
            return nowNanos;
        }
        long cycle = pauseNanos + activeNanos;
        long inCycle = (nowNanos + agent * (cycle / slowAgents)) % cycle;
        return inCycle < pauseNanos ? nowNanos + pauseNanos - inCycle : nowNanos;
    }
}
