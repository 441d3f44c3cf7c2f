package io.althing.feature.kubernetes.controller.workload;

import static io.althing.feature.kubernetes.object.ApiResource.DAEMON_SETS;
import static io.althing.feature.kubernetes.object.ApiResource.NODES;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.ObjectLookup;
import io.althing.feature.kubernetes.controller.PodFacts;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.feature.kubernetes.controller.WritePlan;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.scheduler.NodeEligibility;
import io.althing.store.module.ClusterTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Computes the next step of a DaemonSet. The constructor does the work, and leaves the result in
/// [#plan] and [#newPods].
final class DaemonSetStep {
    /// A pod that has ended is replaced no sooner than this after its creation.
    private static final long REPLACEMENT_MILLIS = 5_000;

    private static final String REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";

    final WritePlan plan = new WritePlan();

    /// The pods to create after the plan has been executed.
    final List<ObjectNode> newPods = new ArrayList<>();

    int nodeCount;

    private final ObjectNode set;
    private final String revision;
    private final ClusterTime time;
    private final long nowMillis;
    private final int podsMax;
    private final ObjectNode prototype;
    private final List<PodSummary> deletions = new ArrayList<>();

    /// The nodes that should run a pod.
    private final List<Slot> slots = new ArrayList<>();

    private int misscheduled;

    /// The oldest pods of a node that are not being deleted, with the latest template and another
    /// one.
    ///
    /// @param isLeaving whether the node also has a pod that is being deleted or has ended
    private record Slot(
            String node,
            @Nullable PodSummary updated,
            @Nullable PodSummary outdated,
            boolean isLeaving) {
        boolean has(Predicate<PodSummary> condition) {
            return (updated != null && condition.test(updated)) || (outdated != null && condition.test(outdated));
        }
    }

    DaemonSetStep(ObjectLookup objects, ObjectNode set, TemplateHistory history, ClusterTime time) {
        this.set = set;
        this.revision = history.labelOf(history.latest());
        this.time = time;
        this.nowMillis = time.dateMillis();
        this.podsMax = PodCreator.countMax(set);
        this.prototype = prototype();
        Map<String, List<PodSummary>> byNode = new TreeMap<>();
        Set<String> used = new HashSet<>();
        PodSummary.forEach(objects, set, time, (pod, summary) -> {
            byNode.computeIfAbsent(nodeOf(pod), _ -> new ArrayList<>()).add(summary);
            used.add(summary.revision());
        });
        var eligibility = new NodeEligibility(prototype, objects);
        objects.load(objects.keys(NODES, null)).forEach(node -> {
            nodeCount++;
            examine(
                    Metadata.name(node),
                    eligibility.of(node),
                    Objects.requireNonNullElseGet(byNode.remove(Metadata.name(node)), ArrayList::new));
        });
        byNode.values().forEach(deletions::addAll);
        writeStatus();
        history.truncate(plan, used);
        fillAndUpdate();
        deletions.stream()
                .filter(pod -> !pod.isDeleting())
                .limit(PodCreator.PODS_MAX)
                .forEach(pod -> pod.deleteIn(plan));
    }

    private ObjectNode prototype() {
        ObjectNode pod = PodCreator.fromTemplate(set, "-");
        Metadata.of(pod).withObjectProperty("labels").put(TemplateHistory.POD_LABEL, revision);
        ArrayNode tolerations = pod.withObjectProperty("spec").withArrayProperty("tolerations");
        Stream.of("not-ready", "unreachable").forEach(each -> tolerate(tolerations, each, "NoExecute"));
        Stream.of("disk-pressure", "memory-pressure", "pid-pressure", "unschedulable")
                .forEach(each -> tolerate(tolerations, each, "NoSchedule"));
        if (pod.at("/spec/hostNetwork").asBoolean()) {
            tolerate(tolerations, "network-unavailable", "NoSchedule");
        }
        return pod;
    }

    private static void tolerate(ArrayNode tolerations, String name, String effect) {
        String key = "node.kubernetes.io/" + name;
        tolerations
                .removeIf(each -> each.path("key").asText().equals(key)
                        && each.path("effect").asText().equals(effect))
                .addObject()
                .put("key", key)
                .put("operator", "Exists")
                .put("effect", effect);
    }

    /// Returns the node on which a pod runs, or for which it was created.
    private static String nodeOf(JsonNode pod) {
        return PodFacts.node(pod).isEmpty()
                ? pod.at("/spec/affinity/nodeAffinity")
                        .path(REQUIRED)
                        .at("/nodeSelectorTerms/0/matchFields/0/values/0")
                        .asText()
                : PodFacts.node(pod);
    }

    private void examine(String node, NodeEligibility.Verdict verdict, List<PodSummary> pods) {
        if (verdict != NodeEligibility.Verdict.RUNS && !pods.isEmpty()) {
            misscheduled++;
        }
        if (verdict == NodeEligibility.Verdict.LEAVES) {
            deletions.addAll(pods);
            return;
        }
        pods.sort(Comparator.comparingLong(pod -> Metadata.creationMillis(pod.reference())));
        PodSummary updated = null;
        PodSummary outdated = null;
        for (PodSummary pod : pods.stream().filter(each -> !each.isDeleting()).toList()) {
            boolean isUpdated = pod.revision().equals(revision);
            long replacementMillis = time.endDateOf(Metadata.creationMillis(pod.reference()), REPLACEMENT_MILLIS);
            if (pod.hasEnded() && replacementMillis > nowMillis) {
                plan.againAt(replacementMillis);
            } else if (pod.hasEnded() || (isUpdated ? updated : outdated) != null) {
                deletions.add(pod);
            } else if (isUpdated) {
                updated = pod;
            } else {
                outdated = pod;
            }
            if (pod.availableMillis() > nowMillis) {
                plan.againAt(pod.availableMillis());
            }
        }
        if (verdict == NodeEligibility.Verdict.RUNS) {
            slots.add(new Slot(
                    node, updated, outdated, pods.stream().anyMatch(pod -> pod.isDeleting() || pod.hasEnded())));
        }
    }

    private long count(Predicate<Slot> isCounted) {
        return slots.stream().filter(isCounted).count();
    }

    private boolean isAvailable(PodSummary pod) {
        return pod.isAvailable(nowMillis);
    }

    private void writeStatus() {
        long available = count(slot -> slot.has(this::isAvailable));
        ObjectNode status = StatusConditions.statusOf(set)
                .put("observedGeneration", Metadata.generation(set))
                .put("desiredNumberScheduled", slots.size())
                .put("currentNumberScheduled", count(slot -> slot.isLeaving || slot.has(_ -> true)))
                .put("numberMisscheduled", misscheduled)
                .put("numberReady", count(slot -> slot.has(PodSummary::isReady)));
        StatusConditions.count(
                status, "updatedNumberScheduled", count(slot -> slot.updated != null && slot.outdated == null));
        StatusConditions.count(status, "numberAvailable", available);
        StatusConditions.count(status, "numberUnavailable", slots.size() - available);
        plan.status(DAEMON_SETS, set, status);
    }

    /// Returns `maxSurge` or `maxUnavailable` as a number of nodes. A percentage is rounded up.
    private long bound(String name) {
        JsonNode bound = set.at("/spec/updateStrategy/rollingUpdate").path(name);
        String text = bound.asText();
        return text.matches("\\d{1,9}%")
                ? Math.ceilDiv(Long.parseLong(text, 0, text.length() - 1, 10) * slots.size(), 100)
                : bound.asLong();
    }

    private void fillAndUpdate() {
        boolean isRolling = !set.at("/spec/updateStrategy/type").asText().equals("OnDelete");
        long surge = isRolling ? bound("maxSurge") : 0;
        long spare = surge > 0
                ? surge - count(slot -> slot.updated != null && slot.outdated != null)
                : Math.max(1, bound("maxUnavailable")) - count(slot -> !slot.has(this::isAvailable));
        for (Slot slot : slots) {
            if (slot.outdated == null) {
                if (slot.updated == null && !slot.isLeaving) {
                    create(slot.node);
                }
            } else if (slot.updated != null) {
                if (surge == 0 || isAvailable(slot.updated) || !isAvailable(slot.outdated)) {
                    deletions.add(slot.outdated);
                }
            } else if (isRolling && (!isAvailable(slot.outdated) || spare > 0)) {
                // Replacing a pod that is not available takes nothing away, so it never waits.
                spare -= isAvailable(slot.outdated) ? 1 : 0;
                if (surge == 0) {
                    deletions.add(slot.outdated);
                } else if (!slot.isLeaving) {
                    create(slot.node);
                }
            }
        }
    }

    /// Adds a pod that the scheduler can place only on one node.
    private void create(String node) {
        if (newPods.size() < podsMax) {
            ObjectNode pod = prototype.deepCopy();
            pod.withObjectProperty("spec")
                    .withObjectProperty("affinity")
                    .withObjectProperty("nodeAffinity")
                    .putObject(REQUIRED)
                    .putArray("nodeSelectorTerms")
                    .addObject()
                    .putArray("matchFields")
                    .addObject()
                    .put("key", "metadata.name")
                    .put("operator", "In")
                    .putArray("values")
                    .add(node);
            newPods.add(pod);
        }
    }
}
