package io.althing.feature.kubernetes.controller.workload;

import static io.althing.feature.kubernetes.object.ApiResource.STATEFUL_SETS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.ObjectLookup;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.feature.kubernetes.controller.WritePlan;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.store.module.ClusterTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Computes the next step of a StatefulSet. The constructor does the work, and leaves the result in
/// [#plan] and [#newPods].
///
/// A step first creates missing pods from the lowest ordinal up, then removes surplus pods from the
/// highest down, and then replaces one outdated pod. With the policy `OrderedReady`, it stops at
/// the first pod that is not available.
final class StatefulSetStep {
    private static final long CLAIM_WAIT_MILLIS = 1_000;
    private static final int READS_PER_MILLI = 5;

    final WritePlan plan;

    /// The pods to create after the plan has been executed.
    final List<ObjectNode> newPods = new ArrayList<>();

    private final ObjectNode set;
    private final TemplateHistory history;
    private final StatefulClaims claims;
    private final long nowMillis;
    private final long first;
    private final long end;
    private final int podsMax;
    private final boolean isOrdered;
    private final boolean isRolling;
    private final ObjectNode current;
    private final NavigableMap<Long, PodSummary> pods = new TreeMap<>();

    StatefulSetStep(ObjectLookup objects, ObjectNode set, TemplateHistory history, ClusterTime time) {
        this.plan = new WritePlan(objects);
        this.set = set;
        this.history = history;
        this.claims = new StatefulClaims(objects, set);
        this.nowMillis = time.dateMillis();
        this.podsMax = PodCreator.countMax(set);
        this.first = set.at("/spec/ordinals/start").asLong();
        this.end = first + set.at("/spec/replicas").asLong();
        this.isOrdered = !set.at("/spec/podManagementPolicy").asText().equals("Parallel");
        this.isRolling = !set.at("/spec/updateStrategy/type").asText().equals("OnDelete");
        this.current = history.namedOrLatest(set.at("/status/currentRevision").asText());
        PodSummary.forEach(objects, set, time, (pod, summary) -> pods.put(ordinalOf(set, pod), summary));
        pods.remove(-1L);
        writeStatus();
        if (updateClaims() && createMissing() && removeSurplus() && isRolling) {
            replaceOutdated();
        }
    }

    /// Returns the number at the end of a pod's name, or -1 if the name is not one of the set.
    static long ordinalOf(JsonNode set, JsonNode pod) {
        String prefix = Metadata.name(set) + "-";
        String name = Metadata.name(pod);
        return name.startsWith(prefix) && name.substring(prefix.length()).matches("0|[1-9]\\d{0,9}")
                ? Long.parseLong(name.substring(prefix.length()))
                : -1;
    }

    /// Returns how long the set must rest after this step, so that one with many pods or claims
    /// cannot occupy the controllers.
    long costMillis() {
        return plan.steps().size() + pods.size() * (1L + claims.countPerPod()) / READS_PER_MILLI;
    }

    private boolean isSurplus(long ordinal) {
        return ordinal < first || ordinal >= end;
    }

    private boolean isFull() {
        return plan.steps().size() >= PodCreator.PODS_MAX || newPods.size() >= podsMax;
    }

    private long count(Predicate<PodSummary> isCounted) {
        return pods.values().stream().filter(isCounted).count();
    }

    private long countOf(JsonNode revision) {
        return count(pod -> !pod.isDeleting() && pod.revision().equals(Metadata.name(revision)));
    }

    private void writeStatus() {
        long ready = count(PodSummary::isReady);
        long updated = countOf(history.latest());
        boolean isComplete = isRolling && updated == end - first && ready == updated && pods.size() == updated;
        ObjectNode reached = isComplete ? history.latest() : current;
        ObjectNode status = StatusConditions.statusOf(set)
                .put("observedGeneration", Metadata.generation(set))
                .put("replicas", pods.size())
                .put("availableReplicas", count(pod -> pod.availableMillis() <= nowMillis))
                .put("currentRevision", Metadata.name(reached))
                .put("updateRevision", Metadata.name(history.latest()))
                .put("collisionCount", set.at("/status/collisionCount").asLong());
        StatusConditions.count(status, "readyReplicas", ready);
        StatusConditions.count(status, "currentReplicas", countOf(reached));
        StatusConditions.count(status, "updatedReplicas", updated);
        plan.status(STATEFUL_SETS, set, status);
        Set<String> used = new HashSet<>(Set.of(Metadata.name(current)));
        for (PodSummary pod : pods.values()) {
            used.add(pod.revision());
            if (pod.availableMillis() > nowMillis) {
                plan.againAt(pod.availableMillis());
            }
        }
        history.truncate(plan, used);
    }

    /// Brings the claims of the existing pods up to date. Returns false if some are left for the
    /// next step. No pod may be deleted until then, because its claims could have the wrong owner.
    private boolean updateClaims() {
        for (Map.Entry<Long, PodSummary> each :
                claims.countPerPod() == 0 ? Set.<Map.Entry<Long, PodSummary>>of() : pods.entrySet()) {
            PodSummary pod = each.getValue();
            claims.updateOwners(plan, pod.reference(), isSurplus(each.getKey()));
            if (!pod.isDeleting() && !pod.isReady() && !isSurplus(each.getKey())) {
                claims.createMissing(plan, Metadata.name(pod.reference()));
            }
            if (isFull()) {
                plan.againAt(nowMillis);
                return false;
            }
        }
        return true;
    }

    /// Returns whether the step may continue with the surplus pods.
    private boolean createMissing() {
        int waiting = 0;
        for (long ordinal = first; ordinal < end; ordinal++) {
            PodSummary pod = pods.get(ordinal);
            String name = Metadata.name(set) + "-" + ordinal;
            if (pod == null && claims.areLeaving(name)) {
                plan.againAt(nowMillis + CLAIM_WAIT_MILLIS);
                waiting++;
            } else if (pod == null) {
                claims.createMissing(plan, name);
                newPods.add(newPod(ordinal, name));
            } else if (pod.hasEnded() && !pod.isDeleting()) {
                pod.deleteIn(plan);
            }
            if (isFull()
                    || waiting > PodCreator.PODS_MAX
                    || (isOrdered && (pod == null || !pod.isAvailable(nowMillis)))) {
                return false;
            }
        }
        return true;
    }

    private long partition() {
        return first
                + Math.max(
                        0,
                        set.at("/spec/updateStrategy/rollingUpdate/partition").asLong());
    }

    private ObjectNode newPod(long ordinal, String name) {
        ObjectNode revision = isRolling && ordinal < partition() ? current : history.latest();
        ObjectNode pod = PodCreator.fromTemplate(set, TemplateHistory.templateOf(revision), "-");
        Metadata.of(pod)
                .put("name", name)
                .withObjectProperty("labels")
                .put(TemplateHistory.POD_LABEL, Metadata.name(revision))
                .put("statefulset.kubernetes.io/pod-name", name)
                .put("apps.kubernetes.io/pod-index", Long.toString(ordinal));
        ObjectNode spec = pod.withObjectProperty("spec").put("hostname", name);
        if (!set.at("/spec/serviceName").asText().isEmpty()) {
            spec.set("subdomain", set.at("/spec/serviceName"));
        }
        claims.addVolumes(pod);
        return pod;
    }

    /// Returns whether the step may continue with the rolling update.
    private boolean removeSurplus() {
        long firstUnavailable = pods.entrySet().stream()
                .filter(each -> !each.getValue().isAvailable(nowMillis))
                .mapToLong(Map.Entry::getKey)
                .findFirst()
                .orElse(-1);
        for (Map.Entry<Long, PodSummary> each : pods.descendingMap().entrySet()) {
            if (isSurplus(each.getKey())) {
                PodSummary pod = each.getValue();
                if (!pod.isDeleting()
                        && (!isOrdered || pod.isAvailable(nowMillis) || each.getKey() == firstUnavailable)) {
                    pod.deleteIn(plan);
                }
                if (isOrdered || isFull()) {
                    return false;
                }
            }
        }
        return true;
    }

    private void replaceOutdated() {
        for (long ordinal = end - 1; ordinal >= partition(); ordinal--) {
            PodSummary pod = pods.get(ordinal);
            if (pod == null || pod.isDeleting() || pod.hasEnded()) {
                return;
            } else if (!pod.revision().equals(Metadata.name(history.latest()))) {
                pod.deleteIn(plan);
                return;
            } else if (!pod.isAvailable(nowMillis)) {
                return;
            }
        }
    }
}
