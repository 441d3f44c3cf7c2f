package io.althing.agent.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.management.OperatingSystemMXBean;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.Timestamps;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;

/// Builds the labels, taints and status of the Node object for this machine.
///
/// @param id distinguishes this agent from another agent that uses the same node name
record NodeDescription(NodeOptions options, String id, String runtime, int logPort) {
    private static final String COMMANDS_DISABLED = "althing.io/commands-disabled";
    private static final String SYSTEM =
            System.getProperty("os.name").toLowerCase(Locale.ROOT).replace("mac os x", "darwin");
    private static final String ARCHITECTURE =
            System.getProperty("os.arch").replace("aarch64", "arm64").replace("x86_64", "amd64");

    static ObjectNode capacity(NodeOptions options) {
        long memoryBytes =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
        ObjectNode capacity = ObjectJson.object()
                .put("cpu", Integer.toString(Runtime.getRuntime().availableProcessors()))
                .put("memory", (memoryBytes >> 10) + "Ki")
                .put("ephemeral-storage", (options.dataDirectory().toFile().getTotalSpace() >> 10) + "Ki")
                .put("pods", "110");
        options.capacity().forEach(capacity::put);
        return capacity;
    }

    ObjectNode newNode() {
        ObjectNode node = ApiResource.NODES.newObject("", options.name());
        for (MatchResult taint : options.taints()) {
            taints(node)
                    .addObject()
                    .put("key", taint.group(1))
                    .put("value", taint.group(2))
                    .put("effect", taint.group(3));
        }
        return node;
    }

    private static ArrayNode taints(ObjectNode node) {
        return node.withObjectProperty("spec").withArrayProperty("taints");
    }

    /// Sets the agent's labels on the node, and adds or removes the taint that marks a node without
    /// `--enable-commands`. Other labels and taints are kept.
    ObjectNode withSettings(ObjectNode node) {
        ObjectNode labels = Metadata.of(node).withObjectProperty("labels");
        labels.put("kubernetes.io/hostname", options.name())
                .put("kubernetes.io/os", SYSTEM)
                .put("kubernetes.io/arch", ARCHITECTURE);
        options.labels().forEach(labels::put);
        List<JsonNode> others = ObjectJson.stream(taints(node))
                .filter(taint -> !taint.path("key").asText().equals(COMMANDS_DISABLED))
                .toList();
        taints(node).removeAll().addAll(others);
        if (!options.runsCommands()) {
            taints(node).addObject().put("key", COMMANDS_DISABLED).put("effect", "NoSchedule");
        }
        return node;
    }

    ObjectNode withStatus(ObjectNode node, boolean isReady, long nowMillis) {
        ObjectNode status = node.withObjectProperty("status");
        status.withObjectProperty("capacity").setAll(capacity(options));
        status.set("allocatable", status.path("capacity"));
        ArrayNode addresses = status.putArray("addresses");
        addresses
                .addObject()
                .put("type", "InternalIP")
                .put("address", options.address().getHostAddress());
        addresses.addObject().put("type", "Hostname").put("address", options.name());
        status.putObject("daemonEndpoints").putObject("kubeletEndpoint").put("Port", logPort);
        status.putObject("nodeInfo")
                .put("systemUUID", id)
                .put("operatingSystem", SYSTEM)
                .put("architecture", ARCHITECTURE)
                .put("osImage", System.getProperty("os.name"))
                .put("kernelVersion", System.getProperty("os.version"))
                .put("kubeletVersion", "v1.34.0+althing")
                .put("containerRuntimeVersion", runtime);
        ObjectNode ready = readyCondition(node) instanceof ObjectNode found
                ? found
                : status.withArrayProperty("conditions").addObject();
        String value = isReady ? "True" : "False";
        if (!ready.path("status").asText().equals(value)) {
            ready.put("lastTransitionTime", Timestamps.seconds(nowMillis));
        }
        ready.put("type", "Ready")
                .put("status", value)
                .put("lastHeartbeatTime", Timestamps.seconds(nowMillis))
                .put("reason", isReady ? "KubeletReady" : "KubeletNotReady")
                .put(
                        "message",
                        !isReady
                                ? "the agent was stopped"
                                : options.runsCommands()
                                        ? "the agent is posting ready status"
                                        : "the agent runs no commands: start it with --enable-commands");
        return node;
    }

    static JsonNode readyCondition(JsonNode node) {
        return ObjectJson.stream(node.at("/status/conditions"))
                .filter(each -> each.path("type").asText().equals("Ready"))
                .findFirst()
                .orElse(ObjectJson.MAPPER.missingNode());
    }
}
