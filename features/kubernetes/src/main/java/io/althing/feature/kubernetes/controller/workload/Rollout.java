package io.althing.feature.kubernetes.controller.workload;

import static io.althing.feature.kubernetes.object.ApiResource.DEPLOYMENTS;
import static io.althing.feature.kubernetes.object.ApiResource.PODS;
import static io.althing.feature.kubernetes.object.ApiResource.REPLICA_SETS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.ObjectLookup;
import io.althing.feature.kubernetes.controller.PodFacts;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.feature.kubernetes.controller.WritePlan;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.store.module.ClusterTime;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Computes the next step of a Deployment's rollout from the current objects.
final class Rollout {
    private final ObjectNode deployment;
    private final ObjectLookup objects;
    private final RolloutSizes sizes;
    private final WritePlan plan = new WritePlan();

    /// The ReplicaSets of earlier templates, the oldest first.
    private final List<ObjectNode> old;

    /// The ReplicaSet of the current template. It has no `uid` until it is created.
    private final ObjectNode current;

    private final List<ObjectNode> all;

    private Rollout(ObjectNode deployment, ObjectLookup objects) {
        this.deployment = deployment;
        this.objects = objects;
        this.sizes = RolloutSizes.of(deployment);
        this.old = objects.gather(objects.controlledBy(deployment, REPLICA_SETS));
        old.sort(Comparator.<ObjectNode>comparingLong(set -> Revisions.number(set, Revisions.REVISION))
                .thenComparingLong(Metadata::creationMillis));
        this.current = old.reversed().stream()
                .filter(set -> Revisions.hasSameTemplate(deployment, set))
                .findFirst()
                .orElseGet(() -> Revisions.newSet(deployment));
        old.remove(current);
        this.all = Stream.concat(old.stream(), Stream.of(current)).toList();
    }

    static WritePlan plan(ObjectNode deployment, ObjectLookup objects, ClusterTime time) {
        var rollout = new Rollout(deployment, objects);
        rollout.decide(time);
        return rollout.plan;
    }

    private void decide(ClusterTime time) {
        ObjectNode status = RolloutStatus.of(deployment, all, time);
        if (!exists(current) && objects.get(REPLICA_SETS.keyOf(current)) != null) {
            ObjectNode before = StatusConditions.statusOf(deployment);
            plan.status(
                    DEPLOYMENTS,
                    deployment,
                    before.put("collisionCount", before.path("collisionCount").asLong() + 1));
            return;
        }
        ObjectNode renumbered = Revisions.asCurrent(current, deployment, old);
        String revision = Metadata.annotation(current, Revisions.REVISION);
        boolean isNumbered = !exists(current) || renumbered.equals(current);
        if (isNumbered && exists(current) && !revision.equals(Metadata.annotation(deployment, Revisions.REVISION))) {
            ObjectNode annotated = deployment.deepCopy();
            Revisions.annotations(annotated).put(Revisions.REVISION, revision);
            plan.update(DEPLOYMENTS, annotated);
            return;
        }
        // Write the status first, so that a rollout whose other writes are rejected still reaches its deadline.
        plan.status(DEPLOYMENTS, deployment, status).againAt(RolloutStatus.deadlineMillis(deployment, status, time));
        if (Metadata.isDeleting(deployment)) {
            return;
        }
        if (!isNumbered) {
            plan.update(REPLICA_SETS, renumbered);
        } else if (all.stream().allMatch(Rollout::hasCurrentStatus)) {
            resize(nextSizes());
            if (isPaused() || RolloutStatus.isComplete(deployment, status)) {
                removeHistory();
            }
        }
    }

    private static boolean exists(JsonNode set) {
        return !Metadata.uid(set).isEmpty();
    }

    /// Returns whether the status of a ReplicaSet reflects its latest spec. A step that is based on
    /// older counts could violate `maxSurge` or `maxUnavailable`.
    private static boolean hasCurrentStatus(JsonNode set) {
        return set.path("status").path("observedGeneration").asLong() >= Metadata.generation(set);
    }

    private static long wanted(JsonNode set) {
        return set.path("spec").path("replicas").asLong();
    }

    private boolean isPaused() {
        return deployment.path("spec").path("paused").asBoolean();
    }

    private boolean isScaledForOtherReplicas(JsonNode set) {
        return wanted(set) > 0
                && !Metadata.annotation(set, Revisions.DESIRED).isEmpty()
                && Revisions.number(set, Revisions.DESIRED) != sizes.replicas();
    }

    /// Returns the next size of each ReplicaSet in `all`. A negative size means that the ReplicaSet
    /// must not be created yet.
    private long[] nextSizes() {
        List<RolloutSizes.Size> sets = all.stream()
                .map(set -> new RolloutSizes.Size(
                        wanted(set),
                        set.path("status").path("replicas").asLong(),
                        Math.clamp(set.path("status").path("availableReplicas").asLong(), 0, wanted(set)),
                        Revisions.number(set, Revisions.MAX)))
                .toList();
        int last = old.size();
        boolean isScaling = all.stream().anyMatch(this::isScaledForOtherReplicas);
        boolean isRecreate = RolloutSizes.isRecreate(deployment);
        long[] next = new long[all.size()];
        if (isPaused() || isScaling && !isRecreate) {
            int[] active = IntStream.rangeClosed(0, last)
                    .filter(i -> wanted(all.get(i)) > 0)
                    .toArray();
            if (active.length > 1) {
                next = isScaling
                        ? sizes.proportional(sets)
                        : sets.stream().mapToLong(RolloutSizes.Size::wanted).toArray();
            } else if (active.length == 1) {
                next[active[0]] = sizes.replicas();
            } else if (!isRecreate || !hasOldPods()) {
                next[exists(current) ? last : Math.max(0, last - 1)] = sizes.replicas();
            }
            next[last] = exists(current) ? next[last] : -1;
        } else if (isRecreate) {
            next[last] = !hasOldPods()
                    ? sizes.replicas()
                    : exists(current) ? Math.min(wanted(current), sizes.replicas()) : -1;
        } else {
            next = sizes.step(sets);
        }
        return next;
    }

    private boolean hasOldPods() {
        return old.stream()
                .anyMatch(set ->
                        wanted(set) > 0 || !objects.controlledBy(set, PODS).allMatch(PodFacts::hasEnded));
    }

    private void resize(long[] next) {
        for (int i = 0; i < next.length; i++) {
            ObjectNode set = all.get(i);
            long before = wanted(set);
            if (!exists(set) && next[i] >= 0) {
                plan.create(REPLICA_SETS, Revisions.scaled(Revisions.asCurrent(set, deployment, old), next[i], sizes));
            } else if (exists(set) && (next[i] != before || isScaledForOtherReplicas(set))) {
                plan.update(REPLICA_SETS, Revisions.scaled(set, next[i], sizes));
            }
            if (next[i] >= 0 && next[i] != before) {
                plan.normal(
                        "ScalingReplicaSet",
                        "Scaled " + (next[i] > before ? "up" : "down") + " replica set " + Metadata.name(set) + " from "
                                + before + " to " + next[i]);
            }
        }
    }

    private void removeHistory() {
        List<ObjectNode> kept =
                old.stream().filter(set -> !Metadata.isDeleting(set)).toList();
        kept.stream()
                .limit(Math.max(
                        0,
                        kept.size()
                                - deployment
                                        .path("spec")
                                        .path("revisionHistoryLimit")
                                        .asLong(Integer.MAX_VALUE)))
                .filter(set ->
                        wanted(set) == 0 && set.path("status").path("replicas").asLong() == 0)
                .forEach(set -> plan.delete(REPLICA_SETS, set));
    }
}
