package io.althing.gossip;

import io.althing.gossip.message.Agent;
import org.jspecify.annotations.Nullable;

/// Chooses the next agent to probe. Each round probes every agent once, in a new random order. So
/// this agent probes a failed agent within two rounds (SWIM §4.3).
///
/// A round walks through the table with a random stride that is coprime to the number of agents, so
/// it needs no shuffled copy of the table. A joining agent can shift others by one position; an
/// agent that is missed because of this is probed in the next round.
final class ProbeOrder {
    private final GossipState state;
    private int roundSize;
    private int visited;
    private int position;
    private int step;

    ProbeOrder(GossipState state) {
        this.state = state;
    }

    /// Returns the next agent to probe, or null if there is no other live agent.
    @Nullable
    Agent next() {
        for (int i = 2 * state.agents.size(); i > 0; i--) {
            if (visited == roundSize) {
                beginRound();
            }
            visited++;
            position = (position + step) % roundSize;
            Agent agent = position < state.agents.size() ? state.agents.nextAt(position, _ -> true) : null;
            if (agent != null && agent.status().isLive() && !state.isSelf(agent.name())) {
                return agent;
            }
        }
        return null;
    }

    private void beginRound() {
        roundSize = state.agents.size();
        visited = 0;
        position = state.random.nextInt(roundSize);
        do {
            step = 1 + state.random.nextInt(roundSize);
        } while (commonDivisor(step, roundSize) > 1);
    }

    private static int commonDivisor(int a, int b) {
        return b == 0 ? a : commonDivisor(b, a % b);
    }
}
