package io.althing.gossip;

import io.althing.gossip.message.Agent;
import io.althing.gossip.message.GossipCodec;
import io.althing.gossip.message.GossipMessage;
import io.althing.gossip.packet.PacketCipher;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// The mutable state that all parts of one agent's protocol share. It also collects the effects of
/// the current step.
final class GossipState {
    final GossipOptions options;
    final RandomGenerator random;
    final Broadcasts broadcasts = new Broadcasts();
    final LocalHealth localHealth;
    long nowNanos;
    Agent self;
    AgentTable agents;
    private List<GossipEffect> effects = new ArrayList<>();
    private long lastSequence;

    GossipState(Agent self, GossipOptions options, RandomGenerator random, AgentTable known, long nowNanos) {
        this.options = options;
        this.random = random;
        this.localHealth = new LocalHealth(options.localHealthMax());
        this.nowNanos = nowNanos;
        this.self = self;
        this.agents = known.with(self);
        // Start at a random number, so that late answers to pings from before a restart are not accepted.
        this.lastSequence = random.nextInt(1 << 20);
    }

    boolean isSelf(String name) {
        return name.equals(self.name());
    }

    /// Returns a new sequence number for a ping.
    long nextSequence() {
        lastSequence++;
        return lastSequence;
    }

    void add(GossipEffect effect) {
        effects.add(effect);
    }

    List<GossipEffect> finishStep() {
        List<GossipEffect> finished = effects;
        effects = new ArrayList<>();
        return finished;
    }

    /// Sends messages with as many updates as fit into the packet.
    void send(String to, GossipMessage... messages) {
        List<GossipMessage> packet = new ArrayList<>(List.of(messages));
        int space = options.packetBytesMax() - PacketCipher.OVERHEAD_BYTES;
        for (GossipMessage message : messages) {
            space -= GossipCodec.sizeBytes(message);
        }
        packet.addAll(broadcasts.take(space, options.transmissions(agents.size())));
        if (!packet.isEmpty()) {
            add(new GossipEffect.Send(to, packet));
        }
    }

    /// Returns up to `count` different random agents, never this one.
    List<Agent> pick(int count, Predicate<Agent> isEligible) {
        List<Agent> picked = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            Agent agent = agents.nextAt(
                    random.nextInt(agents.size()),
                    each -> !isSelf(each.name()) && isEligible.test(each) && !picked.contains(each));
            if (agent == null) {
                break;
            }
            picked.add(agent);
        }
        return picked;
    }
}
