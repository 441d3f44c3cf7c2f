package io.althing.agent.node.pod;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.builtin.field.ObjectField;
import io.althing.feature.kubernetes.object.LabelSelector;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Finds the protections that a pod requests but that its node cannot provide, such as
/// resource limits or a seccomp profile. The node does not run such a pod, unless the operator
/// lists the protection in `--ignore-protections`.
public final class MissingProtections {
    /// The names that `--ignore-protections` accepts.
    public static final List<String> NAMES = List.of(
            "appArmorProfile",
            "hostIP",
            "hostUsers",
            "limits",
            "medium",
            "networkPolicy",
            "readOnly",
            "readOnlyRootFilesystem",
            "runtimeClassName",
            "seLinuxOptions",
            "seccompProfile",
            "sizeLimit",
            "sysctls");

    private static final boolean HAS_SELINUX = Files.exists(Path.of("/sys/fs/selinux/enforce"));

    /// Maps each missing protection to the first field or NetworkPolicy that requests it.
    private final Map<String, String> places = new TreeMap<>();

    private final boolean isIsolated;

    private MissingProtections(boolean isIsolated) {
        this.isIsolated = isIsolated;
    }

    /// Returns the reason why the pod must not run, or an empty result if it may run.
    static Optional<String> refusal(
            ObjectNode pod, Collection<ObjectNode> networkPolicies, Set<String> ignored, boolean isIsolated) {
        // Refuse Windows pods. Pod Security admission exempts them from its rules for privileges, so running one
        // here would bypass those rules.
        if (pod.at("/spec/os/name").asText().equals("windows")) {
            return Optional.of("spec.os.name is windows, but this node runs no Windows. Remove spec.os");
        }
        var missing = new MissingProtections(isIsolated);
        missing.checkPod(ObjectField.root(pod, null));
        missing.checkNetwork(pod, networkPolicies);
        missing.places.keySet().removeAll(ignored);
        if (isIsolated) {
            missing.places.keySet().removeAll(List.of("readOnly", "readOnlyRootFilesystem", "sizeLimit", "sysctls"));
        }
        return missing.places.isEmpty()
                ? Optional.empty()
                : Optional.of((isIsolated ? "this node" : "this node runs plain processes, and") + " cannot enforce "
                        + String.join(", ", missing.places.values())
                        + ". Remove that, or accept the risk and start the agent with --ignore-protections "
                        + String.join(",", missing.places.keySet()));
    }

    private void add(String name, ObjectField field, boolean asksForIt) {
        if (asksForIt) {
            places.putIfAbsent(name, field.path());
        }
    }

    private void addIf(ObjectField parent, String name, Predicate<JsonNode> asksForIt) {
        ObjectField field = parent.get(name);
        add(name, field, field.isSet() && asksForIt.test(field.node()));
    }

    private void checkPod(ObjectField pod) {
        ObjectField spec = pod.get("spec");
        checkShared(spec, Set.of());
        addIf(spec, "hostUsers", value -> !value.asBoolean());
        addIf(spec, "runtimeClassName", _ -> true);
        ObjectField annotations = pod.get("metadata").get("annotations");
        for (String key : annotations.names()) {
            add(
                    "appArmorProfile",
                    annotations.key(key),
                    key.startsWith("container.apparmor.security.beta.kubernetes.io/")
                            && !annotations.key(key).is("unconfined"));
        }
        Set<String> sharedVolumes = new HashSet<>();
        for (ObjectField volume : spec.get("volumes").items()) {
            addIf(volume.get("emptyDir"), "sizeLimit", _ -> true);
            addIf(volume.get("emptyDir"), "medium", _ -> !isIsolated || !PodVolumes.isInMemory(volume.node()));
            addIf(volume.get("persistentVolumeClaim"), "readOnly", JsonNode::asBoolean);
            // Only hostPath, emptyDir and claims need readOnly enforced. All others are private copies, so writing
            // to them affects nothing outside the pod.
            if (volume.node().has("hostPath")
                    || volume.node().has("emptyDir")
                    || volume.node().has("persistentVolumeClaim")) {
                sharedVolumes.add(volume.get("name").text());
            }
        }
        Stream.of("initContainers", "containers")
                .flatMap(each -> spec.get(each).items().stream())
                .forEach(container -> {
                    checkShared(container, isIsolated ? Set.of("cpu", "memory", "ephemeral-storage") : Set.of());
                    for (ObjectField mount : container.get("volumeMounts").items()) {
                        addIf(
                                mount,
                                "readOnly",
                                value -> value.asBoolean()
                                        && sharedVolumes.contains(
                                                mount.get("name").text()));
                    }
                    for (ObjectField port : container.get("ports").items()) {
                        addIf(port, "hostIP", value -> !value.asText().equals("0.0.0.0"));
                    }
                });
    }

    /// Checks the fields that both a pod and a container can have.
    private void checkShared(ObjectField owner, Set<String> enforcedLimits) {
        ObjectField context = owner.get("securityContext");
        for (String profile : List.of("seccompProfile", "appArmorProfile")) {
            String provided =
                    isIsolated && profile.equals("seccompProfile") ? "Unconfined|RuntimeDefault" : "Unconfined";
            addIf(context, profile, value -> !value.path("type").asText().matches(provided));
        }
        // As under Kubernetes, labels mean nothing for a container on a machine without SELinux.
        addIf(context, "seLinuxOptions", value -> !value.isEmpty() && (!isIsolated || HAS_SELINUX));
        addIf(context, "sysctls", _ -> true);
        addIf(context, "readOnlyRootFilesystem", JsonNode::asBoolean);
        // The limit of an extended resource, such as example.com/gpu, is only a request to the scheduler.
        ObjectField limits = owner.get("resources").get("limits");
        for (String resource : limits.names()) {
            add("limits", limits.key(resource), !resource.contains("/") && !enforcedLimits.contains(resource));
        }
    }

    /// Reports a missing protection if NetworkPolicies restrict the pod. Policies are additive, so
    /// one rule that allows everything lifts all restrictions in its direction.
    private void checkNetwork(ObjectNode pod, Collection<ObjectNode> policies) {
        for (String direction : List.of("Ingress", "Egress")) {
            List<ObjectNode> selecting = policies.stream()
                    .filter(each -> Metadata.namespace(each).equals(Metadata.namespace(pod))
                            && ObjectJson.texts(each.at("/spec/policyTypes")).contains(direction)
                            && LabelSelector.of(each.at("/spec/podSelector")).selects(pod))
                    .toList();
            boolean isOpen = selecting.stream()
                    .flatMap(each -> ObjectJson.stream(each.path("spec").path(direction.toLowerCase(Locale.ROOT))))
                    .anyMatch(rule -> ObjectJson.stream(rule).allMatch(JsonNode::isEmpty));
            if (!selecting.isEmpty() && !isOpen) {
                places.putIfAbsent("networkPolicy", "the NetworkPolicy " + Metadata.name(selecting.getFirst()));
            }
        }
    }
}
