package io.althing.simulation.gossip;

import io.althing.gossip.AgentTable;
import io.althing.gossip.Gossip;
import io.althing.gossip.GossipEffect;
import io.althing.gossip.GossipInput;
import io.althing.gossip.GossipOptions;
import io.althing.gossip.message.Agent;
import io.althing.gossip.message.AgentStatus;
import io.althing.gossip.message.GossipCodec;
import io.althing.gossip.message.GossipMessage;
import io.althing.gossip.packet.PacketCipher;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.run.TraceListener;
import io.althing.simulation.script.Randomness;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/// Simulates gossiping agents and the network between them, in virtual time. The same seed produces
/// the same run.
public final class SimulatedAgents {
    private static final long LATENCY_MIN_NANOS = 200_000;
    private static final long LATENCY_SPREAD_NANOS = 1_000_000;

    private final GossipOptions options;
    private final GossipConditions conditions;
    private final SplittableRandom random;
    private final RandomGenerator network;
    private final List<Node> nodes = new ArrayList<>();
    private final SimScheduler scheduler;
    private final GossipMeasurements measurements = new GossipMeasurements();

    private static final class Node {
        private final Gossip gossip;
        private boolean isStopped;
        private long tickNanos = Long.MAX_VALUE;

        private Node(Gossip gossip) {
            this.gossip = gossip;
        }
    }

    /// Starts agents that know each other.
    public SimulatedAgents(int count, GossipOptions options, GossipConditions conditions, long seed) {
        this.options = options;
        this.conditions = conditions;
        this.random = new SplittableRandom(seed);
        this.network = random.split();
        this.scheduler = new SimScheduler(new Randomness(seed), TraceListener.NONE);
        List<Agent> agents = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            agents.add(new Agent(name(i), address(i), 0, AgentStatus.ALIVE));
        }
        AgentTable known = AgentTable.of(agents);
        for (int i = 0; i < count; i++) {
            start(known);
        }
    }

    private static String name(int agent) {
        return "host-" + agent;
    }

    /// Returns an address that is about as long as a real one. Its first part is the number of the
    /// agent.
    private static String address(int agent) {
        return agent + ".0.0.1:8301";
    }

    private static int numberOf(String address) {
        return Integer.parseInt(address, 0, address.indexOf('.'), 10);
    }

    private int start(AgentTable known) {
        int agent = nodes.size();
        Node node = new Node(new Gossip(name(agent), address(agent), options, random.split(), known, nowNanos()));
        nodes.add(node);
        scheduleTick(agent, node);
        return agent;
    }

    public GossipMeasurements measurements() {
        return measurements;
    }

    public long nowNanos() {
        return scheduler.nowNanos();
    }

    /// Starts a new agent that joins through agent 0, and returns its number.
    public int join() {
        int agent = start(AgentTable.EMPTY);
        exchange(agent, address(0));
        return agent;
    }

    /// Stops an agent as if it had crashed: the others are not notified.
    public void stop(int agent) {
        nodes.get(agent).isStopped = true;
    }

    /// Returns how many running agents believe that `agent` has one of the given statuses.
    public int count(int agent, AgentStatus... statuses) {
        List<AgentStatus> wanted = List.of(statuses);
        int count = 0;
        for (Node node : nodes) {
            Agent known = node.gossip.agents().get(name(agent));
            count += !node.isStopped && known != null && wanted.contains(known.status()) ? 1 : 0;
        }
        return count;
    }

    public void run(long nanos) {
        scheduler.run(nanos, () -> {}, () -> false);
    }

    private void process(int agent, GossipInput input) {
        Node node = nodes.get(agent);
        boolean isTick = input instanceof GossipInput.Tick;
        if (node.isStopped || (isTick && node.tickNanos != nowNanos())) {
            return;
        }
        long processedNanos = conditions.processedNanos(agent, nowNanos());
        if (processedNanos > nowNanos()) {
            if (isTick) {
                node.tickNanos = processedNanos;
            }
            schedule(processedNanos, agent, input);
            return;
        }
        if (isTick) {
            node.tickNanos = Long.MAX_VALUE;
        }
        step(agent, node, input);
    }

    private void step(int agent, Node node, GossipInput input) {
        for (GossipEffect effect : node.gossip.step(nowNanos(), input)) {
            switch (effect) {
                case GossipEffect.Send(var to, var messages) -> send(agent, to, messages);
                case GossipEffect.Exchange(var to) -> exchange(agent, to);
                case GossipEffect.Changed(var changed) -> {
                    int subject = numberOf(changed.address());
                    measurements.changed(nowNanos(), changed, nodes.get(subject).isStopped, conditions.isSlow(subject));
                }
                case GossipEffect.RecordFailure(var failed) -> {
                    measurements.recorded(nowNanos(), failed);
                    schedule(nowNanos() + latency(), agent, new GossipInput.FailureRecorded(failed));
                }
                case GossipEffect.Refuted _, GossipEffect.NameConflict _, GossipEffect.LeaveSent _ -> {}
            }
        }
        scheduleTick(agent, node);
    }

    private void scheduleTick(int agent, Node node) {
        long wake = Math.max(nowNanos(), node.gossip.wakeNanos());
        if (wake < node.tickNanos) {
            node.tickNanos = wake;
            schedule(wake, agent, new GossipInput.Tick());
        }
    }

    /// Schedules an input, such as a packet or a timer tick, for one agent.
    private void schedule(long atNanos, int agent, GossipInput input) {
        scheduler.after(atNanos - nowNanos(), () -> process(agent, input));
    }

    private long latency() {
        return LATENCY_MIN_NANOS + network.nextLong(LATENCY_SPREAD_NANOS);
    }

    private void send(int from, String to, List<GossipMessage> messages) {
        int sizeBytes = PacketCipher.OVERHEAD_BYTES
                + messages.stream().mapToInt(GossipCodec::sizeBytes).sum();
        if (sizeBytes > options.packetBytesMax()) {
            throw new IllegalStateException("a packet has " + sizeBytes + " bytes: " + messages);
        }
        measurements.sent(sizeBytes);
        if (network.nextDouble() >= conditions.loss()) {
            schedule(nowNanos() + latency(), numberOf(to), new GossipInput.Received(address(from), messages));
        }
    }

    /// Simulates the exchange of full agent tables over a connection. Both tables are read at this
    /// moment. The exchange takes two round trips and is never lost.
    private void exchange(int from, String to) {
        Node other = nodes.get(numberOf(to));
        if (other.isStopped) {
            return;
        }
        AgentTable own = nodes.get(from).gossip.agents();
        AgentTable theirs = other.gossip.agents();
        measurements.exchanged(own, theirs);
        schedule(nowNanos() + 3 * latency(), numberOf(to), new GossipInput.TableReceived(own));
        schedule(nowNanos() + 4 * latency(), from, new GossipInput.TableReceived(theirs));
    }
}
