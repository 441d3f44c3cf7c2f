package io.althing.feature.kubernetes.controller.workload;

import static io.althing.feature.kubernetes.object.ApiResource.PODS;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.NameSuffix;
import io.althing.feature.kubernetes.controller.Owners;
import io.althing.feature.kubernetes.controller.ReconcilerContext;
import io.althing.feature.kubernetes.controller.WriteFailures;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.object.ObjectMemory;
import io.althing.feature.kubernetes.object.ObjectTags;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Creates pods for controllers, in batches of 1, 2, 4 and so on. With this slow start, a template
/// that is rejected costs only one request.
public final class PodCreator {
    /// The maximum number of pods that one reconcile creates or deletes.
    public static final int PODS_MAX = 127;

    /// The maximum memory for the new pods of one reconcile.
    private static final int PODS_BYTES_MAX = 4 << 20;

    /// The work for a pod is estimated as the memory of its template plus this much.
    private static final int POD_OVERHEAD_BYTES = 8 << 10;

    /// A very small pod needs as many writes and events as a typical one, so it counts as this much.
    private static final int POD_BYTES_MIN = 40 << 10;

    /// An owner gets pods at full speed until they add up to this size.
    private static final int BURST_BYTES = 8 << 20;

    /// After the burst, an owner gets about 1 MB of pods per second. That is 25 typical pods, and
    /// Kubernetes' controllers send at most 20 requests per second.
    private static final int CREATED_BYTES_PER_MILLI = 1 << 10;

    /// Each reconcile also reads all pods of the owner, which is far cheaper than creating them.
    private static final int READ_BYTES_PER_MILLI = 100 << 10;

    private static final int PREFIX_LENGTH_MAX = 58;
    private static final int SUFFIX_LENGTH = 5;

    private final ReconcilerContext context;

    /// The names of the pods whose creation has an unknown outcome, by the owner's `uid`. Such a
    /// pod can still appear, so the next attempt reuses its name and cannot create a duplicate.
    private final Map<String, List<String>> uncertain = new HashMap<>();

    public PodCreator(ReconcilerContext context) {
        this.context = context;
    }

    /// Returns how many pods one reconcile may create from the owner's template.
    public static int countMax(JsonNode owner) {
        return Math.clamp(PODS_BYTES_MAX / ObjectMemory.of(owner.path("spec").path("template")), 1, PODS_MAX);
    }

    /// Builds a pod from the owner's `spec.template`. The pod has a `generateName`, but no name
    /// yet.
    ///
    /// @param nameEnd the text that follows the owner's name in `generateName`
    public static ObjectNode fromTemplate(JsonNode owner, String nameEnd) {
        return fromTemplate(owner, owner.path("spec").path("template"), nameEnd);
    }

    static ObjectNode fromTemplate(JsonNode owner, JsonNode template, String nameEnd) {
        ObjectNode pod = PODS.newObject(Metadata.namespace(owner), "");
        if (template.path("metadata") instanceof ObjectNode metadata) {
            Metadata.of(pod).setAll(metadata.deepCopy().retain("labels", "annotations", "finalizers"));
        }
        String name = Metadata.name(owner);
        Metadata.of(pod)
                .put(
                        "generateName",
                        name.substring(0, Math.min(name.length(), PREFIX_LENGTH_MAX - nameEnd.length())) + nameEnd);
        pod.set("spec", template.path("spec").deepCopy());
        return Owners.adopt(pod, owner);
    }

    /// Names and creates pods, and records events about their owner. Then it calls [#rest].
    public CompletableFuture<?> create(JsonNode owner, List<ObjectNode> pods) {
        return createFrom(0, owner, pods).thenAccept(created -> rest(owner, created));
    }

    /// Returns the number of created pods. It stops early if the team is paused. The pods of the first
    /// batch then cause a later reconcile, which creates the others.
    private CompletableFuture<Integer> createFrom(int from, JsonNode owner, List<ObjectNode> pods) {
        String team = context.platform().ownerOf(Metadata.namespace(owner));
        if (from == pods.size() || from > 0 && context.platform().throttle().isPaused(team)) {
            return completedFuture(from);
        }
        int to = Math.min(pods.size(), 2 * from + 1);
        var batch = pods.subList(from, to).stream().map(pod -> createOne(owner, pod));
        return CompletableFuture.allOf(batch.toArray(CompletableFuture<?>[]::new))
                .thenCompose(_ -> createFrom(to, owner, pods));
    }

    /// Delays the next reconcile of an owner with many pods, because one small request can ask for
    /// any number of them. Each reconcile reads them all, even if it creates none.
    void rest(JsonNode owner, int created) {
        String uid = Metadata.uid(owner);
        if (context.stored().keyOfUid(uid) instanceof ObjectKey key) {
            int all = context.stored().countTagged(PODS, key.namespace(), ObjectTags.controller(uid));
            context.rest(key, restMillis(ObjectMemory.of(owner.path("spec").path("template")), created, all));
        }
    }

    /// Returns how long an owner rests after a reconcile.
    ///
    /// @param all the number of the owner's pods, including the new ones
    static long restMillis(long templateBytes, int created, int all) {
        long podBytes = Math.max(POD_BYTES_MIN, templateBytes + POD_OVERHEAD_BYTES);
        return all * podBytes <= BURST_BYTES
                ? 0
                : created * podBytes / CREATED_BYTES_PER_MILLI + all * podBytes / READ_BYTES_PER_MILLI;
    }

    private CompletableFuture<?> createOne(JsonNode owner, ObjectNode pod) {
        // A pod that comes with its name, as those of a StatefulSet do, cannot be created twice.
        boolean isNamed = !Metadata.name(pod).isEmpty();
        String name = isNamed
                ? Metadata.name(pod)
                : nameFor(owner, Metadata.of(pod).path("generateName").asText());
        Metadata.of(pod).put("name", name);
        return context.api().create(PODS, pod, context.options()).whenComplete((_, failure) -> {
            if (failure == null) {
                context.normal(owner, "SuccessfulCreate", "Created pod: " + name);
            } else if (WriteFailures.isRefusal(failure)) {
                context.warning(
                        owner,
                        "FailedCreate",
                        "Error creating: "
                                + WriteFailures.message(failure)
                                        .replace(
                                                name,
                                                Metadata.of(pod)
                                                        .path("generateName")
                                                        .asText()));
            } else if (isNamed && WriteFailures.code(failure) == 409) {
                context.warning(owner, "FailedCreate", "Error creating: " + WriteFailures.message(failure));
            } else if (!isNamed
                    && !WriteFailures.isRace(failure)
                    && context.stored().keyOfUid(Metadata.uid(owner)) != null) {
                uncertain
                        .computeIfAbsent(Metadata.uid(owner), _ -> new ArrayList<>())
                        .add(name);
            }
        });
    }

    private String nameFor(JsonNode owner, String prefix) {
        List<String> names = uncertain.getOrDefault(Metadata.uid(owner), new ArrayList<>());
        for (int i = 0; i < names.size(); i++) {
            if (names.get(i).startsWith(prefix)) {
                return names.remove(i);
            }
        }
        return prefix + NameSuffix.of(context.platform().random().nextLong(), SUFFIX_LENGTH);
    }

    /// Forgets the uncertain pods of an owner that have appeared. Call it before you count the
    /// pods. Otherwise a pod that appears after the count would be replaced by one with a new name.
    public void settle(JsonNode owner) {
        if (uncertain.get(Metadata.uid(owner)) instanceof List<String> names) {
            names.removeIf(name -> context.stored().get(PODS.key(Metadata.namespace(owner), name)) != null);
            if (names.isEmpty()) {
                forget(owner);
            }
        }
    }

    /// Frees the state that is kept for all owners that no longer exist.
    public void forgetAbsent() {
        uncertain.keySet().removeIf(uid -> context.stored().keyOfUid(uid) == null);
    }

    /// Frees the state that is kept for an owner. Call it when the owner is gone.
    public void forget(JsonNode owner) {
        uncertain.remove(Metadata.uid(owner));
    }
}
