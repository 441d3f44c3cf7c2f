package io.althing.agent.node;

import static io.althing.feature.kubernetes.object.ApiResource.LEASES;
import static io.althing.feature.kubernetes.object.ApiResource.NODES;
import static io.althing.feature.kubernetes.object.ApiResource.SECRETS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.agent.node.api.NodeApi;
import io.althing.agent.node.api.NodeEvent;
import io.althing.agent.node.api.RepeatedFailure;
import io.althing.feature.kubernetes.logs.LogCipher;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.NodeBalancers;
import io.althing.feature.kubernetes.object.Timestamps;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// Creates and renews three objects in the cluster: the Node, its Lease, and the Secret with the
/// key that members need to fetch logs. Not thread-safe.
final class NodeHeartbeat {
    private static final Duration STATUS_INTERVAL = Duration.ofMinutes(5);

    private final NodeApi api;
    private final NodeDescription description;
    private final String name;
    private final byte[] logKey;
    private final Consumer<NodeEvent> events;
    private final RepeatedFailure balancerFailure = new RepeatedFailure("report the load balancers");

    /// The uid of the Node object for which this agent has written its settings and the key that
    /// members use to fetch logs; empty before the first registration.
    private String registeredUid = "";

    NodeHeartbeat(NodeApi api, NodeDescription description, byte[] logKey, Consumer<NodeEvent> events) {
        this.api = api;
        this.description = description;
        this.name = description.options().name();
        this.logKey = logKey.clone();
        this.events = events;
    }

    /// @param balanced the `uid` of each Service for which this node is a load balancer
    void beat(Set<String> balanced) throws IOException {
        long nowMillis = System.currentTimeMillis();
        ObjectNode node = api.find(NODES, "", name).orElseGet(description::newNode);
        ObjectNode lease = api.find(LEASES, LogCipher.NAMESPACE, name)
                .orElseGet(() -> LEASES.newObject(LogCipher.NAMESPACE, name));
        boolean isOwn = node.at("/status/nodeInfo/systemUUID").asText().equals(description.id());
        if (!isOwn && Metadata.revision(node) > 0 && isHeld(lease, nowMillis)) {
            throw new IOException("another agent runs the node " + name + ": give this one another --name");
        }
        boolean isNew = !isOwn || !Metadata.uid(node).equals(registeredUid);
        if (isNew) {
            node = api.save(NODES, description.withSettings(node));
            ObjectNode secret = api.find(SECRETS, LogCipher.NAMESPACE, name)
                    .orElseGet(() -> SECRETS.newObject(LogCipher.NAMESPACE, name));
            secret.putObject("data").put(LogCipher.ENTRY, Base64.getEncoder().encodeToString(logKey));
            saveOwned(SECRETS, secret, node);
        }
        JsonNode ready = NodeDescription.readyCondition(node);
        if (isNew
                || !ready.path("status").asText().equals("True")
                || nowMillis - Timestamps.millis(ready.path("lastHeartbeatTime")) > STATUS_INTERVAL.toMillis()) {
            node = api.updateStatus(NODES, description.withStatus(node, true, nowMillis));
        }
        if (isNew) {
            registeredUid = Metadata.uid(node);
            events.accept(NodeEvent.normal(node, "", "Starting", "The agent has registered the node"));
        }
        lease.withObjectProperty("spec")
                .put("holderIdentity", name)
                .put("leaseDurationSeconds", description.options().lease().toSeconds())
                .put("renewTime", Timestamps.micros(System.currentTimeMillis()));
        saveOwned(LEASES, lease, node);
        // This comes last and cannot fail the heartbeat, because admission may refuse it.
        try {
            if (!NodeBalancers.of(node).equals(balanced)) {
                api.save(NODES, NodeBalancers.set(node, balanced));
            }
            balancerFailure.succeeded();
        } catch (ApiStatusException e) {
            balancerFailure.failed(e);
        }
    }

    private static boolean isHeld(JsonNode lease, long nowMillis) {
        return nowMillis
                < Timestamps.millis(lease.at("/spec/renewTime"))
                        + 1000 * lease.at("/spec/leaseDurationSeconds").asLong();
    }

    /// Saves an object with the Node as its owner, so that the object is deleted together with the
    /// Node.
    private void saveOwned(ApiResource type, ObjectNode object, JsonNode node) throws IOException {
        Metadata.of(object)
                .putArray("ownerReferences")
                .addObject()
                .put("apiVersion", "v1")
                .put("kind", "Node")
                .put("name", name)
                .put("uid", Metadata.uid(node));
        api.save(type, object);
    }

    /// Marks the Node as not ready, so that the scheduler need not wait for the Lease to expire.
    void reportStop() throws IOException {
        Optional<ObjectNode> node = api.find(NODES, "", name);
        if (node.isPresent() && Metadata.uid(node.get()).equals(registeredUid)) {
            api.updateStatus(NODES, description.withStatus(node.get(), false, System.currentTimeMillis()));
        }
    }
}
