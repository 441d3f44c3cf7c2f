package io.althing.gossip;

import io.althing.gossip.message.Agent;
import io.althing.gossip.message.AgentStatus;
import io.althing.gossip.message.GossipMessage;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Applies status updates to the table of agents. It decides which updates are newer than what is
/// known, and declares a suspected agent failed when its time is up (SWIM §4.2).
final class AgentMembership {
    private final GossipState state;
    private final SortedMap<String, Suspicion> suspicions = new TreeMap<>();
    /// For each agent that has failed or left, the time at which this agent learned of it.
    private final SortedMap<String, Long> endedNanos = new TreeMap<>();
    private final Consumer<Agent> onFailed;
    private boolean isJoining;

    AgentMembership(GossipState state, Consumer<Agent> onFailed) {
        this.state = state;
        this.onFailed = onFailed;
        for (Agent agent : state.agents) {
            if (!agent.status().isLive()) {
                endedNanos.put(agent.name(), state.nowNanos);
            }
        }
    }

    long wakeNanos() {
        long wake = Long.MAX_VALUE;
        for (Suspicion suspicion : suspicions.values()) {
            wake = Math.min(wake, suspicion.deadlineNanos());
        }
        return wake;
    }

    void tick() {
        for (Map.Entry<String, Suspicion> each : List.copyOf(suspicions.entrySet())) {
            Agent agent = state.agents.get(each.getKey());
            if (agent != null && each.getValue().deadlineNanos() <= state.nowNanos) {
                update(agent.with(AgentStatus.FAILED), state.self.name());
            }
        }
    }

    void suspect(Agent agent) {
        Agent known = state.agents.get(agent.name());
        if (known != null && known.status().isLive()) {
            update(known.with(AgentStatus.SUSPECT), state.self.name());
        }
    }

    /// Applies an update about an agent if it is new, and queues it to be passed on.
    ///
    /// @param from the name of the agent that made the observation
    void update(Agent reported, String from) {
        if (state.isSelf(reported.name())) {
            updateSelf(reported);
            return;
        }
        Agent known = state.agents.get(reported.name());
        if (known == null ? reported.status().isLive() : reported.supersedes(known)) {
            accept(reported, from);
        } else if (known != null && reported.equals(known) && reported.status() == AgentStatus.SUSPECT) {
            Suspicion suspicion = suspicions.get(reported.name());
            if (suspicion != null && suspicion.confirm(from)) {
                state.broadcasts.add(new GossipMessage.Update(reported, from));
            }
        }
    }

    private void accept(Agent reported, String from) {
        Agent known = state.agents.get(reported.name());
        state.agents = state.agents.with(reported);
        if (!isJoining) {
            state.broadcasts.add(new GossipMessage.Update(reported, from));
        }
        if (known == null || known.status() != reported.status()) {
            state.add(new GossipEffect.Changed(reported));
        }
        if (reported.status() == AgentStatus.SUSPECT) {
            suspicions.put(
                    reported.name(), new Suspicion(state.options, state.nowNanos, state.agents.liveCount(), from));
        } else {
            suspicions.remove(reported.name());
        }
        if (reported.status().isLive()) {
            endedNanos.remove(reported.name());
        } else {
            endedNanos.putIfAbsent(reported.name(), state.nowNanos);
        }
        if (reported.status() == AgentStatus.FAILED) {
            onFailed.accept(reported);
        }
    }

    private void updateSelf(Agent reported) {
        Agent self = state.self;
        if (reported.equals(self) || self.status() == AgentStatus.LEFT) {
            return;
        }
        if (reported.incarnation() < self.incarnation()) {
            // The sender has missed that this agent has already announced that it is alive, so broadcast the
            // current status again.
            if (reported.status() != AgentStatus.ALIVE && !state.broadcasts.contains(self.name())) {
                state.broadcasts.add(new GossipMessage.Update(self, self.name()));
            }
            return;
        }
        if (!reported.address().equals(self.address())) {
            state.add(new GossipEffect.NameConflict(reported.address()));
        }
        state.self = new Agent(self.name(), self.address(), reported.incarnation() + 1, AgentStatus.ALIVE);
        state.agents = state.agents.with(state.self);
        state.broadcasts.add(new GossipMessage.Update(state.self, self.name()));
        if (reported.status() != AgentStatus.ALIVE) {
            state.localHealth.suspected();
        }
        if (!reported.status().isLive()) {
            state.add(new GossipEffect.Refuted(state.self));
        }
    }

    /// Merges another agent's table into this one. An agent that the other table lists as failed,
    /// but that is live here, only becomes a suspect, so that it can still refute the failure.
    void merge(Iterable<Agent> others) {
        // While this agent is joining, it does not broadcast what it learns, because the others already know it.
        isJoining = state.agents.size() == 1;
        for (Agent other : others) {
            Agent known = state.agents.get(other.name());
            boolean isNewFailure = other.status() == AgentStatus.FAILED
                    && known != null
                    && known.status().isLive();
            update(isNewFailure ? other.with(AgentStatus.SUSPECT) : other, state.self.name());
        }
        isJoining = false;
    }

    /// Returns whether updates are still sent to an agent: it is live, or it failed only recently.
    boolean isContacted(Agent agent) {
        Long ended = endedNanos.get(agent.name());
        return ended == null
                || (agent.status() != AgentStatus.LEFT && state.nowNanos - ended < state.options.failedContactNanos());
    }

    void forgetEnded() {
        for (Map.Entry<String, Long> ended : List.copyOf(endedNanos.entrySet())) {
            if (state.nowNanos - ended.getValue() >= state.options.forgetNanos()) {
                endedNanos.remove(ended.getKey());
                state.agents = state.agents.without(ended.getKey());
            }
        }
    }
}
