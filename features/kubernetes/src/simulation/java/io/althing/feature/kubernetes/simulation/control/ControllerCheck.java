package io.althing.feature.kubernetes.simulation.control;

import static io.althing.feature.kubernetes.object.ApiResource.JOBS;
import static io.althing.feature.kubernetes.object.ApiResource.NAMESPACES;
import static io.althing.feature.kubernetes.object.ApiResource.NODES;
import static io.althing.feature.kubernetes.object.ApiResource.PODS;
import static io.althing.feature.kubernetes.object.ApiResource.REPLICA_SETS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.Owners;
import io.althing.feature.kubernetes.controller.PodFacts;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.state.ObjectTables;
import io.althing.feature.kubernetes.state.StoredKey;
import io.althing.simulation.check.HistoryRecorder;
import io.althing.store.watch.KeyEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Replays the history of all objects, and checks each change that a controller has made against
/// the controllers' guarantees.
final class ControllerCheck {
    private static final String FOREGROUND = "foregroundDeletion";

    private final Map<ObjectKey, ObjectNode> objects = new TreeMap<>();
    private final Map<String, ObjectKey> byUid = new HashMap<>();
    private final LeaderTerms terms;
    private final Set<String> deletedByUsers;
    private final HistoryRecorder history;
    private final Set<String> cronRuns = new HashSet<>();

    /// The indexes of the pods that have succeeded, by the `uid` of their Job.
    private final Map<String, List<String>> successes = new HashMap<>();

    /// The revision at which the deletion of each object began, by `uid`.
    private final Map<String, Long> marked = new HashMap<>();

    /// The `uid`s of an object and of each direct or indirect owner that has ever waited for it.
    private final Set<List<String>> awaited = new HashSet<>();

    private long revision;

    ControllerCheck(HistoryRecorder history, LeaderTerms terms, Set<String> deletedByUsers) {
        this.history = history;
        this.terms = terms;
        this.deletedByUsers = deletedByUsers;
    }

    /// Runs the check, and returns the number of changes that were checked.
    long run() {
        long changes = 0;
        for (var each : history.history().entrySet()) {
            revision = each.getKey();
            for (KeyEvent event : each.getValue()) {
                if (ObjectTables.OBJECTS.has(event.pair().key())) {
                    replay(event);
                    changes++;
                }
            }
        }
        return changes;
    }

    private void replay(KeyEvent event) {
        StoredKey stored = ObjectTables.OBJECTS.keyOf(event.pair().key());
        var key = new ObjectKey(stored.group(), stored.plural(), stored.namespace(), stored.name());
        ObjectNode current = event.isDelete()
                ? null
                : ObjectJson.parseObject(ObjectTables.OBJECTS
                        .rowOf(event.pair())
                        .value()
                        .content()
                        .json()
                        .array());
        if (current != null) {
            Metadata.of(current).put("resourceVersion", Long.toString(revision));
        }
        ObjectNode old = current == null ? objects.remove(key) : objects.put(key, current);
        if (old != null) {
            byUid.remove(Metadata.uid(old));
        }
        if (current != null) {
            byUid.put(Metadata.uid(current), key);
        }
        if (current != null && Metadata.finalizers(current).contains(FOREGROUND)) {
            objects.values().forEach(each -> recordWaitingOwners(Metadata.uid(each), each, new HashSet<>()));
        }
        if (old == null && current != null) {
            created(key, current);
        } else if (old != null && current != null) {
            updated(key, old, current);
        }
        if (old != null && !Metadata.isDeleting(old) && (current == null || Metadata.isDeleting(current))) {
            deletionBegan(key, old);
        }
        if (old != null && current == null) {
            removed(key, old);
        }
    }

    private void require(boolean holds, ObjectKey key, String violation) {
        if (!holds) {
            throw new AssertionError(key.plural() + "/" + key.name() + " at revision " + revision + ": " + violation);
        }
    }

    private void created(ObjectKey key, ObjectNode object) {
        long term = LeaderTerms.creatorOf(object);
        require(
                term == 0 || term >= terms.before(revision).term(),
                key,
                "the deposed leader of term " + term + " has created it");
        if (JOBS.isKindOf(key) && term != 0) {
            require(cronRuns.add(key.name()), key, "a CronJob has run twice for one time");
        }
        String deployment = PODS.isKindOf(key) ? deploymentOf(object) : "";
        if (!deployment.isEmpty()) {
            long pods = objects.entrySet().stream()
                    .filter(each -> PODS.isKindOf(each.getKey()))
                    .map(Map.Entry::getValue)
                    .filter(pod -> PodFacts.isActive(pod) && deploymentOf(pod).equals(deployment))
                    .count();
            require(
                    pods <= SimulatedOperators.REPLICAS + SimulatedOperators.SURGE,
                    key,
                    "a Deployment has " + pods + " pods, which is more than its surge allows");
        }
    }

    private String deploymentOf(JsonNode pod) {
        ObjectKey key = byUid.get(Owners.controllerOf(pod).path("uid").asText());
        return key != null && REPLICA_SETS.isKindOf(key)
                ? Owners.controllerOf(Objects.requireNonNull(objects.get(key)))
                        .path("uid")
                        .asText()
                : "";
    }

    private void updated(ObjectKey key, ObjectNode old, ObjectNode current) {
        if (PODS.isKindOf(key)
                && !PodFacts.hasEnded(old)
                && PodFacts.phase(current).equals("Succeeded")) {
            List<String> indexes = successes.computeIfAbsent(
                    Owners.controllerOf(current).path("uid").asText(), _ -> new ArrayList<>());
            String index = Metadata.annotation(current, "batch.kubernetes.io/job-completion-index");
            require(
                    indexes.size() < SimulatedOperators.COMPLETIONS && (index.isEmpty() || !indexes.contains(index)),
                    key,
                    "a Job has run a completion twice");
            indexes.add(index);
        } else if (JOBS.isKindOf(key) && StatusConditions.isTrue(current.path("status"), "Complete")) {
            require(
                    successes.getOrDefault(Metadata.uid(current), List.of()).size() == SimulatedOperators.COMPLETIONS,
                    key,
                    "a Job is complete before its pods are");
        } else if (NODES.isKindOf(key)
                && StatusConditions.isTrue(old.path("status"), "Ready")
                && !StatusConditions.isTrue(current.path("status"), "Ready")) {
            // Allow a margin of 15 %, because simulated clocks drift by up to 10 %.
            long ledMillis = TimeUnit.NANOSECONDS.toMillis(history.firstObservedNanos(revision)
                    - terms.before(revision).nanos());
            require(
                    ledMillis >= SimulatedNodes.LEASE_SECONDS * 850,
                    key,
                    "a leader has given the node up after " + ledMillis + " ms of its term");
        }
    }

    private void deletionBegan(ObjectKey key, ObjectNode object) {
        marked.put(Metadata.uid(object), revision);
        if (key.name().startsWith("map-") && !deletedByUsers.contains(Metadata.uid(object))) {
            require(!Metadata.ownerReferences(object).isEmpty(), key, "it was collected without having an owner");
            for (JsonNode reference : Metadata.ownerReferences(object)) {
                ObjectKey owner = byUid.get(reference.path("uid").asText());
                require(
                        owner == null || Metadata.isDeleting(Objects.requireNonNull(objects.get(owner))),
                        key,
                        "it was collected although an owner stays");
            }
        }
    }

    private void removed(ObjectKey key, ObjectNode object) {
        if (NAMESPACES.isKindOf(key)) {
            require(
                    objects.keySet().stream().noneMatch(each -> each.namespace().equals(key.name())),
                    key,
                    "a namespace is gone before its contents");
        }
        List<String> finalizers = Metadata.finalizers(object);
        for (ObjectNode dependent : objects.values()) {
            if (ObjectJson.stream(Metadata.ownerReferences(dependent))
                    .noneMatch(owner -> owner.path("uid").asText().equals(Metadata.uid(object)))) {
                continue;
            }
            // Exempt dependents that changed after the deletion began. They can appear between the collector's
            // decision and its write.
            boolean isEarlier = Metadata.revision(dependent) < marked.getOrDefault(Metadata.uid(object), 0L);
            // In a cycle of owners that all wait for each other, one of them must go first. The collector can
            // release several of them at once, so the cycle may be broken by the time of this write.
            boolean mustWait = finalizers.contains("orphan")
                    || finalizers.contains(FOREGROUND)
                            && !awaited.contains(List.of(Metadata.uid(object), Metadata.uid(dependent)));
            require(
                    !isEarlier || !mustWait,
                    key,
                    "it is gone before " + Metadata.name(dependent) + " was released or deleted");
        }
    }

    /// Follows all chains of owners that are being deleted in the foreground.
    private void recordWaitingOwners(String uid, ObjectNode object, Set<ObjectKey> visited) {
        ObjectJson.stream(Metadata.ownerReferences(object))
                .map(reference -> byUid.get(reference.path("uid").asText()))
                .filter(key -> key != null && visited.add(key))
                .map(key -> Objects.requireNonNull(objects.get(key)))
                .filter(owner -> Metadata.finalizers(owner).contains(FOREGROUND))
                .forEach(owner -> {
                    awaited.add(List.of(uid, Metadata.uid(owner)));
                    recordWaitingOwners(uid, owner, visited);
                });
    }
}
