package io.althing.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.format.json.JsonDialect;
import io.althing.format.json.JsonTrees;
import io.althing.gossip.message.Agent;
import io.althing.platform.concurrent.Background;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Keeps this machine registered as a node, and marks the nodes of failed agents as critical. It
/// reads first, and writes only if the registry differs.
final class NodeRegistry implements GossipLoop.Registry, AutoCloseable {
    /// The ID of the node check that shows whether the node's agent is alive. Consul's clients rely
    /// on this name.
    private static final String CHECK = "serfHealth";

    private static final System.Logger LOG = System.getLogger(NodeRegistry.class.getName());
    private static final long RETRY_SECONDS = 1;
    private static final long REPEAT_SECONDS = 60;

    private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("node-registry").daemon(true).factory());
    private final Servers servers;
    private final String token;
    private final String node;
    private final String address;
    private volatile Consumer<Agent> onRecorded = _ -> {};

    NodeRegistry(Servers servers, AgentOptions options) {
        this.servers = servers;
        this.token = options.token();
        this.node = options.node();
        this.address = options.gossip().getAddress().getHostAddress();
    }

    void start(Consumer<Agent> recorded) {
        onRecorded = recorded;
        execute(this::repeat);
    }

    private void execute(Runnable task) {
        Background.executeUnlessStopped(executor, task);
    }

    private void repeat() {
        long delay = register() ? REPEAT_SECONDS : RETRY_SECONDS;
        Background.scheduleUnlessStopped(executor, this::repeat, delay, TimeUnit.SECONDS);
    }

    @Override
    public void recordAlive() {
        execute(this::register);
    }

    /// Registers the node, unless it already has the right address and a passing check. Returns
    /// whether the node is registered now.
    private boolean register() {
        try {
            ObjectNode check = check(node);
            if (check != null && status(check).equals("passing") && isAddressKnown()) {
                return true;
            }
            var registration = JsonTrees.object().put("Node", node).put("Address", address);
            registration.set("Check", check("passing", "Agent alive and reachable"));
            registration.putObject("NodeMeta").put("althing-agent", "true");
            ServerResponse response = write("/v1/catalog/register", registration);
            if (response.status() == 200) {
                LOG.log(System.Logger.Level.INFO, "event=node_registered node={0} address={1}", node, address);
                return true;
            }
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=node_not_registered status={0} reason=\"{1}\"",
                    response.status(),
                    response.text());
        } catch (IOException | IllegalStateException e) {
            LOG.log(System.Logger.Level.WARNING, "event=node_not_registered reason=\"{0}\"", e.toString());
        }
        return false;
    }

    private boolean isAddressKnown() throws IOException {
        String uri = "/v1/catalog/node/" + ApiQuery.encoded(node);
        JsonNode known = JsonDialect.LENIENT.parse(read(uri).text());
        return known.isObject()
                && JsonTrees.asText(JsonTrees.asObject(JsonTrees.asObject(known).get("Node"))
                                .get("Address"))
                        .equals(address);
    }

    private ServerResponse read(String uri) throws IOException {
        ServerResponse response = servers.get(uri, token, Servers.SHORT);
        if (response.status() != 200) {
            throw new IOException(uri + " has status " + response.status() + ": " + response.text());
        }
        return response;
    }

    private ServerResponse write(String uri, JsonNode body) throws IOException {
        return servers.send("PUT", uri, token, JsonTrees.write(body).getBytes(StandardCharsets.UTF_8), Servers.SHORT);
    }

    /// Returns the `serfHealth` check of a node, or null if the node has none.
    private @Nullable ObjectNode check(String of) throws IOException {
        ArrayNode checks = JsonTrees.asArray(JsonDialect.LENIENT.parse(
                read("/v1/health/node/" + ApiQuery.encoded(of)).text()));
        for (JsonNode check : checks) {
            if (JsonTrees.asText(JsonTrees.asObject(check).get("CheckID")).equals(CHECK)) {
                return JsonTrees.asObject(check);
            }
        }
        return null;
    }

    private static String status(ObjectNode check) {
        return JsonTrees.asText(check.get("Status"));
    }

    private static ObjectNode check(String status, String output) {
        return JsonTrees.object()
                .put("CheckID", CHECK)
                .put("Name", "Serf Health Status")
                .put("Status", status)
                .put("Output", output);
    }

    /// Marks the node of a failed agent as critical, in the background. The write is a
    /// compare-and-set. So only one of the agents that saw the failure succeeds, and none
    /// overwrites a registration that the agent made in between.
    @Override
    public void recordFailure(Agent failed) {
        execute(() -> {
            try {
                ObjectNode known = check(failed.name());
                if (known != null && !status(known).equals("critical") && !writeFailure(failed, known)) {
                    return;
                }
                onRecorded.accept(failed);
            } catch (IOException | IllegalStateException e) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "event=failure_not_recorded node={0} reason=\"{1}\"",
                        failed.name(),
                        e.toString());
            }
        });
    }

    private boolean writeFailure(Agent failed, ObjectNode known) throws IOException {
        ObjectNode check = check("critical", "Agent not live or unreachable");
        check.put("Node", failed.name());
        check.set("ModifyIndex", known.get("ModifyIndex"));
        var transaction = JsonTrees.array();
        transaction.addObject().putObject("Check").put("Verb", "cas").set("Check", check);
        ServerResponse response = write("/v1/txn", transaction);
        LOG.log(
                System.Logger.Level.INFO,
                "event=failure_recorded node={0} status={1}",
                failed.name(),
                response.status());
        return response.status() == 200;
    }

    /// Removes this node and its services from the registry.
    void deregister() {
        var removed = JsonTrees.object().put("Node", node);
        try {
            write("/v1/catalog/deregister", removed);
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "event=node_not_removed reason=\"{0}\"", e.toString());
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
