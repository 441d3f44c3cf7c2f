package io.althing.lab.model;

import io.althing.gossip.AgentTable;
import io.althing.gossip.Gossip;
import io.althing.gossip.GossipEffect;
import io.althing.gossip.GossipInput;
import io.althing.gossip.GossipOptions;
import io.althing.gossip.message.Agent;
import io.althing.gossip.message.AgentStatus;
import io.althing.gossip.message.GossipMessage;
import io.althing.lab.stage.NodeContext;
import io.althing.lab.stage.Stage;
import io.althing.lab.stage.StageMessage;
import io.althing.lab.stage.StageModel;
import io.althing.lab.stage.StageMove;
import io.althing.lab.stage.StageNode;
import io.althing.lab.stage.StageRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Runs the production code of the agents' gossip protocol on a thousand nodes. The sources are
/// Das, Gupta and Motivala, "SWIM" (DSN 2002), sections 3 and 4, and Dadgar, Phillips and Currey,
/// "Lifeguard" (2018), section IV.
///
/// Moves can affect only the first five nodes. The move `WRITE` makes a node leave. The page's grid
/// shows what each node believes about the node that most recently crashed, paused, started or
/// left.
final class GossipModel implements StageModel {
    private static final int AGENTS = 1_000;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private interface Packet extends StageMessage {
        List<GossipMessage> messages();

        @Override
        default String label() {
            return messages().getFirst().getClass().getSimpleName();
        }
    }

    private record News(List<GossipMessage> messages) implements Packet {}

    private record Probe(List<GossipMessage> messages) implements Packet, StageMessage.Background {}

    private record Table(AgentTable agents, boolean isAnswer) implements StageMessage.Background {
        @Override
        public String label() {
            return "Table";
        }
    }

    private final List<Integer> nodes = IntStream.rangeClosed(1, AGENTS).boxed().toList();
    private final AgentTable everyone = AgentTable.of(nodes.stream()
            .map(String::valueOf)
            .map(name -> new Agent(name, name, 0, AgentStatus.ALIVE))
            .toList());

    // These fields serve only the display and the checks of invariants. The nodes do not decide by them.
    private final Map<Integer, Gossip> agents = new TreeMap<>();
    private final Set<String> disturbed = new HashSet<>();
    private final Map<Agent, Set<Integer>> believers = new HashMap<>();
    private String watched = "1";

    @Override
    public Layout layout() {
        return new Layout(SERVERS, SERVERS, "leave", List.of(), 3_000);
    }

    @Override
    public List<Integer> nodes() {
        return nodes;
    }

    @Override
    public StageNode start(NodeContext context) {
        return new Server(context);
    }

    @Override
    public void moved(StageMove move) {
        switch (move.action()) {
            case CRASH, START, PAUSE, WRITE -> {
                watched = String.valueOf(move.a());
                disturbed.add(watched);
            }
            default -> {}
        }
    }

    @Override
    public String grid() {
        return agents.values().stream()
                .map(agent -> beliefOf(agent).substring(0, 1))
                .collect(Collectors.joining());
    }

    private String beliefOf(Gossip agent) {
        Agent known = agent.agents().get(watched);
        return (known == null || known.status() == AgentStatus.RECORDED ? AgentStatus.FAILED : known.status())
                .name()
                .toLowerCase(Locale.ROOT);
    }

    /// Records that a node has learned an agent's new status. Adds a note when the first node, half
    /// of the nodes, and all but ten know it. Reports a violation if a healthy node is declared
    /// failed; a cut link to another node is no reason for that.
    private void observe(NodeContext node, Agent news) {
        Set<Integer> knowing = believers.computeIfAbsent(news, _ -> new HashSet<>());
        int count = knowing.add(node.id()) ? knowing.size() : 0;
        if (news.status() != AgentStatus.RECORDED && (count == 1 || count == AGENTS / 2 || count == AGENTS - 10)) {
            node.note("gossip." + news.status().name().toLowerCase(Locale.ROOT), news.name(), count);
        }
        if (count == 1 && news.status() == AgentStatus.FAILED && !disturbed.contains(news.name())) {
            node.violation("false-failure", news.name());
        }
    }

    private final class Server implements StageNode {
        private final NodeContext node;
        private final Gossip gossip;
        private int wakeMillis = Integer.MAX_VALUE;
        private @Nullable StageRequest leave;

        Server(NodeContext node) {
            this.node = node;
            String name = String.valueOf(node.id());
            gossip = new Gossip(
                    name, name, GossipOptions.LAN, node.random(), everyone, node.nowMillis() * NANOS_PER_MILLI);
            agents.put(node.id(), gossip);
            node.after(node.random().nextInt(200), () -> step(new GossipInput.Tick()));
            if (node.isRestarted()) {
                node.send(AGENTS, new Table(gossip.agents(), false));
            }
        }

        @Override
        public void request(StageRequest request) {
            leave = request;
            step(new GossipInput.Leave());
        }

        @Override
        public void receive(int from, StageMessage message) {
            if (message instanceof Packet packet) {
                step(new GossipInput.Received(String.valueOf(from), packet.messages()));
            } else if (message instanceof Table table) {
                step(new GossipInput.TableReceived(table.agents));
                if (!table.isAnswer) {
                    node.send(from, new Table(gossip.agents(), true));
                }
            }
        }

        private void step(GossipInput input) {
            gossip.step(node.nowMillis() * NANOS_PER_MILLI, input).forEach(this::execute);
            int next = Math.clamp(
                    Math.ceilDiv(gossip.wakeNanos(), NANOS_PER_MILLI), node.nowMillis() + 1, 2 * Stage.MILLIS);
            if (next < wakeMillis) {
                wakeMillis = next;
                node.after(next - node.nowMillis(), () -> {
                    if (wakeMillis == next) {
                        wakeMillis = Integer.MAX_VALUE;
                        step(new GossipInput.Tick());
                    }
                });
            }
        }

        private void execute(GossipEffect effect) {
            switch (effect) {
                case GossipEffect.Send(String to, var messages) ->
                    node.send(
                            Integer.parseInt(to),
                            messages.getFirst() instanceof GossipMessage.Update
                                    ? new News(messages)
                                    : new Probe(messages));
                case GossipEffect.Exchange(String to) ->
                    node.send(Integer.parseInt(to), new Table(gossip.agents(), false));
                case GossipEffect.Changed(Agent agent) -> observe(node, agent);
                case GossipEffect.RecordFailure(Agent agent) ->
                    node.after(0, () -> step(new GossipInput.FailureRecorded(agent)));
                case GossipEffect.Refuted(Agent self) -> node.note("gossip.refutes", self.incarnation());
                case GossipEffect.LeaveSent _ -> node.complete(Objects.requireNonNull(leave), "OK");
                case GossipEffect.NameConflict _ -> throw new IllegalStateException("each agent has its own name");
            }
        }

        @Override
        public View view() {
            return new View(
                    "agent",
                    "incarnation " + gossip.self().incarnation() + "; " + watched + " " + beliefOf(gossip),
                    List.of());
        }
    }
}
