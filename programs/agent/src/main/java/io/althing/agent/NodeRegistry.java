package io.althing.agent;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.althing.gossip.message.Agent;
import io.althing.platform.concurrent.Background;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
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
        try {
            executor.execute(task);
        } catch (RejectedExecutionException _) {
            // The agent is stopping.
        }
    }

    private void repeat() {
        long delay = register() ? REPEAT_SECONDS : RETRY_SECONDS;
        try {
            Background.schedule(executor, this::repeat, delay, TimeUnit.SECONDS);
        } catch (RejectedExecutionException _) {
            // The agent is stopping.
        }
    }

    @Override
    public void recordAlive() {
        execute(this::register);
    }

    /// Registers the node, unless it already has the right address and a passing check. Returns
    /// whether the node is registered now.
    private boolean register() {
        try {
            JsonObject check = check(node);
            if (check != null && status(check).equals("passing") && isAddressKnown()) {
                return true;
            }
            var registration = new JsonObject();
            registration.addProperty("Node", node);
            registration.addProperty("Address", address);
            registration.add("Check", check("passing", "Agent alive and reachable"));
            var labels = new JsonObject();
            labels.addProperty("althing-agent", "true");
            registration.add("NodeMeta", labels);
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
        } catch (IOException | JsonParseException | IllegalStateException e) {
            LOG.log(System.Logger.Level.WARNING, "event=node_not_registered reason=\"{0}\"", e.toString());
        }
        return false;
    }

    private boolean isAddressKnown() throws IOException {
        String uri = "/v1/catalog/node/" + ApiQuery.encoded(node);
        JsonElement known = JsonParser.parseString(read(uri).text());
        return known.isJsonObject()
                && known.getAsJsonObject()
                        .getAsJsonObject("Node")
                        .get("Address")
                        .getAsString()
                        .equals(address);
    }

    private ServerResponse read(String uri) throws IOException {
        ServerResponse response = servers.get(uri, token, Servers.SHORT);
        if (response.status() != 200) {
            throw new IOException(uri + " has status " + response.status() + ": " + response.text());
        }
        return response;
    }

    private ServerResponse write(String uri, JsonElement body) throws IOException {
        return servers.send("PUT", uri, token, body.toString().getBytes(StandardCharsets.UTF_8), Servers.SHORT);
    }

    /// Returns the `serfHealth` check of a node, or null if the node has none.
    private @Nullable JsonObject check(String of) throws IOException {
        JsonArray checks = JsonParser.parseString(
                        read("/v1/health/node/" + ApiQuery.encoded(of)).text())
                .getAsJsonArray();
        for (JsonElement check : checks) {
            if (check.getAsJsonObject().get("CheckID").getAsString().equals(CHECK)) {
                return check.getAsJsonObject();
            }
        }
        return null;
    }

    private static String status(JsonObject check) {
        return check.get("Status").getAsString();
    }

    private static JsonObject check(String status, String output) {
        var check = new JsonObject();
        check.addProperty("CheckID", CHECK);
        check.addProperty("Name", "Serf Health Status");
        check.addProperty("Status", status);
        check.addProperty("Output", output);
        return check;
    }

    /// Marks the node of a failed agent as critical, in the background. The write is a
    /// compare-and-set. So only one of the agents that saw the failure succeeds, and none
    /// overwrites a registration that the agent made in between.
    @Override
    public void recordFailure(Agent failed) {
        execute(() -> {
            try {
                JsonObject known = check(failed.name());
                if (known != null && !status(known).equals("critical") && !writeFailure(failed, known)) {
                    return;
                }
                onRecorded.accept(failed);
            } catch (IOException | JsonParseException | IllegalStateException e) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "event=failure_not_recorded node={0} reason=\"{1}\"",
                        failed.name(),
                        e.toString());
            }
        });
    }

    private boolean writeFailure(Agent failed, JsonObject known) throws IOException {
        JsonObject check = check("critical", "Agent not live or unreachable");
        check.addProperty("Node", failed.name());
        check.add("ModifyIndex", known.get("ModifyIndex"));
        var change = new JsonObject();
        change.addProperty("Verb", "cas");
        change.add("Check", check);
        var operation = new JsonObject();
        operation.add("Check", change);
        var transaction = new JsonArray();
        transaction.add(operation);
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
        var removed = new JsonObject();
        removed.addProperty("Node", node);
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
