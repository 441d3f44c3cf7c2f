package io.althing.gossip;

import io.althing.gossip.message.Agent;
import io.althing.gossip.message.AgentStatus;
import io.althing.gossip.message.GossipMessage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Detects agents that do not answer. It pings one agent per probe interval. If there is no answer,
/// it asks other agents to ping the target before it suspects the target (SWIM §3.1).
final class Probing {
    private final GossipState state;
    private final ProbeOrder order;
    private final Consumer<Agent> onUnanswered;
    private @Nullable Probe probe;
    private long nextProbeNanos;

    private static final class Probe {
        private final Agent target;
        private final long sequence;
        private final long timeoutNanos;
        private boolean isAnswered;
        private boolean isIndirect;
        private int asked;
        private int nacks;

        private Probe(Agent target, long sequence, long timeoutNanos) {
            this.target = target;
            this.sequence = sequence;
            this.timeoutNanos = timeoutNanos;
        }

        private boolean awaitsTimeout() {
            return !isAnswered && !isIndirect;
        }
    }

    Probing(GossipState state, Consumer<Agent> onUnanswered) {
        this.state = state;
        this.order = new ProbeOrder(state);
        this.onUnanswered = onUnanswered;
        // Agents that start together must not probe at the same time.
        this.nextProbeNanos = state.nowNanos + state.random.nextLong(state.options.probeIntervalNanos());
    }

    long wakeNanos() {
        return probe != null && probe.awaitsTimeout() ? Math.min(nextProbeNanos, probe.timeoutNanos) : nextProbeNanos;
    }

    /// Handles the timeouts of the current probe, and starts the next probe when it is due. Returns
    /// whether a new probe interval has begun.
    boolean tick() {
        if (probe != null && probe.awaitsTimeout() && probe.timeoutNanos <= state.nowNanos) {
            askOthers(probe);
        }
        if (nextProbeNanos > state.nowNanos) {
            return false;
        }
        if (probe != null && !probe.isAnswered) {
            fail(probe);
        }
        begin();
        return true;
    }

    private void begin() {
        nextProbeNanos = state.nowNanos + state.localHealth.scaled(state.options.probeIntervalNanos());
        Agent target = order.next();
        if (target == null) {
            probe = null;
            return;
        }
        long timeout = state.localHealth.scaled(state.options.probeTimeoutNanos());
        probe = new Probe(target, state.nextSequence(), state.nowNanos + timeout);
        GossipMessage ping = new GossipMessage.Ping(probe.sequence, target.name());
        if (target.status() == AgentStatus.SUSPECT) {
            // Include the suspicion in the ping, so that the target can refute it at once (Lifeguard, section
            // IV-C).
            state.send(target.address(), ping, new GossipMessage.Update(target, state.self.name()));
        } else {
            state.send(target.address(), ping);
        }
    }

    private void askOthers(Probe current) {
        current.isIndirect = true;
        String target = current.target.name();
        GossipMessage request = new GossipMessage.ProbeRequest(current.sequence, target, current.target.address());
        for (Agent other : state.pick(
                state.options.indirectProbes(),
                agent -> agent.status() == AgentStatus.ALIVE && !agent.name().equals(target))) {
            current.asked++;
            state.send(other.address(), request);
        }
    }

    private void fail(Probe current) {
        // The agents that were asked to probe always reply, if only with a Nack. If they are silent too, the
        // problem probably lies with this agent.
        state.localHealth.messagesMissed(current.asked == 0 ? 1 : current.asked - current.nacks);
        onUnanswered.accept(current.target);
    }

    void onAck(long sequence) {
        if (probe != null && probe.sequence == sequence && !probe.isAnswered) {
            probe.isAnswered = true;
            state.localHealth.probeAnswered();
        }
    }

    void onNack(long sequence) {
        if (probe != null && probe.sequence == sequence && probe.nacks < probe.asked) {
            probe.nacks++;
        }
    }
}
