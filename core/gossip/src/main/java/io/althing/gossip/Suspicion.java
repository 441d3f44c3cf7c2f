package io.althing.gossip;

import java.util.SortedSet;
import java.util.TreeSet;

/// The timer of a suspicion: the time that a suspected agent has to show that it is alive. The more
/// agents suspect it independently, the shorter the time (Lifeguard, section IV-B).
final class Suspicion {
    private final long startedNanos;
    private final long minNanos;
    private final long maxNanos;
    private final int confirmationsMax;
    private final SortedSet<String> agents = new TreeSet<>();

    /// Starts the timer.
    ///
    /// @param from the name of the agent that first raised the suspicion
    Suspicion(GossipOptions options, long nowNanos, int agentCount, String from) {
        this.startedNanos = nowNanos;
        this.minNanos = options.suspicionMinNanos(agentCount);
        // Expect no confirmations in a cluster that is too small: neither the suspect nor the first accuser can
        // confirm.
        int wanted = options.suspicionMultiplier() - 2;
        this.confirmationsMax = agentCount - 2 < wanted ? 0 : wanted;
        this.maxNanos = confirmationsMax == 0 ? minNanos : minNanos * options.suspicionMaxMultiplier();
        agents.add(from);
    }

    /// Counts a confirmation of the suspicion. Returns false if this agent was already counted, or
    /// if there are already enough confirmations.
    boolean confirm(String from) {
        return agents.size() <= confirmationsMax && agents.add(from);
    }

    long deadlineNanos() {
        if (confirmationsMax == 0) {
            return startedNanos + minNanos;
        }
        double part = Math.log(agents.size()) / Math.log(confirmationsMax + 1);
        return startedNanos + Math.max(minNanos, (long) (maxNanos - part * (maxNanos - minNanos)));
    }
}
