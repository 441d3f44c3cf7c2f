package io.althing.agent.node.pod;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.agent.node.runtime.ContainerException;
import io.althing.feature.kubernetes.admission.PodSecurity;
import io.althing.feature.kubernetes.object.Metadata;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/// The one place that decides whether a pod may access its node. A pod can request such access with
/// its own fields, through another object such as a PersistentVolume, or by being a plain process.
/// No other class turns a path from an object of the cluster into a path of the machine.
///
/// The permission is the flag `--privileged-namespaces` and not a label, so that no right in the
/// cluster can grant it. Thread-safe.
record HostAccess(PodHost host, Supplier<ObjectNode> pod) {
    /// Returns why the pod must not run because of its own fields or its runtime; empty if it may run.
    Optional<String> refusal() {
        if (!host.runtime().isolates()) {
            return refusalOf("it belongs to a team, and would run as a plain process. Choose a node with --containers");
        }
        String violations = PodSecurity.baselineViolations(pod.get());
        return violations.isEmpty() ? Optional.empty() : refusalOf(violations + ". Remove that");
    }

    /// Returns the path of a `hostPath` source, after the check or the creation that its type asks for.
    ///
    /// @param origin the object or field that has the source, for the message
    /// @throws ContainerException if the pod may not access its node; nothing is created then
    Path path(JsonNode source, String origin) throws IOException, ContainerException {
        if (refusalOf(origin + " is a path of the machine. Use a claim whose folder the node provisions")
                        .orElse(null)
                instanceof String why) {
            throw ContainerException.ofConfiguration(why);
        }
        Path path = Path.of("/").resolve(source.path("path").asText());
        String type = source.path("type").asText("");
        if (type.equals("DirectoryOrCreate") && !Files.exists(path)) {
            Files.createDirectories(path);
        } else if (type.equals("FileOrCreate") && !Files.exists(path)) {
            Files.createFile(path);
        }
        boolean isRight = type.startsWith("Directory")
                ? Files.isDirectory(path)
                : type.startsWith("File") ? Files.isRegularFile(path) : type.isEmpty() || Files.exists(path);
        if (!isRight) {
            throw new IOException("hostPath type check failed: " + path + " is not a " + type.replace("OrCreate", ""));
        }
        return path;
    }

    /// An operator who enables plain processes grants access to all namespaces outside of teams.
    ///
    /// @param request what the pod requests, and what its owner can do instead
    private Optional<String> refusalOf(String request) {
        String namespace = Metadata.namespace(pod.get());
        boolean isGranted = host.privilegedNamespaces().contains(namespace)
                || (!host.runtime().isolates() && !host.cluster().belongsToTeam(namespace));
        return isGranted
                ? Optional.empty()
                : Optional.of("the pod requests access to its node: " + request
                        + ", or ask the operator to add the namespace to the agent's --privileged-namespaces");
    }
}
