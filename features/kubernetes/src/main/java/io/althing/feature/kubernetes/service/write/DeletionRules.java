package io.althing.feature.kubernetes.service.write;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.custom.CustomResources;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.Timestamps;
import java.util.ArrayList;
import java.util.List;

/// The rules for deleting an object. A deletion first marks the object. The object is removed once
/// no finalizer and no grace period keeps it.
final class DeletionRules {
    static final String ORPHAN = "orphan";
    static final String FOREGROUND = "foregroundDeletion";

    private static final String GRACE = "deletionGracePeriodSeconds";
    private static final List<String> POLICIES = List.of("Foreground", "Background", "Orphan");
    private static final List<String> PERMANENT_NAMESPACES = List.of("default", "kube-system", "kube-public");
    private static final ApiResource OPTIONS =
            new ApiResource("meta.k8s.io", "v1", "deleteoptions", "DeleteOptions", false);

    private DeletionRules() {}

    /// Checks the `DeleteOptions` and their preconditions.
    ///
    /// @throws ApiStatusException if the options are invalid, a precondition fails, or the object
    ///     must not be deleted
    static void check(WriteTarget target, JsonNode options) {
        String policy = options.path("propagationPolicy").asText("");
        if (!policy.isEmpty() && !POLICIES.contains(policy)) {
            throw ApiStatusException.invalid(
                    OPTIONS, "", List.of(FieldError.unsupported("propagationPolicy", policy, POLICIES)));
        } else if (!policy.isEmpty() && options.hasNonNull("orphanDependents")) {
            throw ApiStatusException.invalid(
                    OPTIONS,
                    "",
                    List.of(FieldError.invalid(
                            "propagationPolicy",
                            policy,
                            "orphanDependents and deletionPropagation cannot be both set")));
        }
        JsonNode metadata = target.existing().path("metadata");
        if (target.type().equals(ApiResource.NAMESPACES)
                && PERMANENT_NAMESPACES.contains(target.key().name())) {
            throw ApiStatusException.forbidden(target.type(), target.key().name(), "this namespace may not be deleted");
        }
        target.checkPrecondition("UID", options.at("/preconditions/uid"), metadata.path("uid"));
        target.checkPrecondition(
                "ResourceVersion", options.at("/preconditions/resourceVersion"), metadata.path("resourceVersion"));
    }

    /// Returns a copy of the object with its deletion timestamp, grace period and finalizers set. A
    /// repeated deletion can only shorten the grace period.
    static ObjectNode mark(WriteTarget target, JsonNode options) {
        ObjectNode old = target.existing();
        ObjectNode object = old.deepCopy();
        ObjectNode metadata = Metadata.of(object);
        Long requested = options.hasNonNull("gracePeriodSeconds")
                ? bounded(options.get("gracePeriodSeconds").asLong())
                : null;
        long startMillis = target.nowMillis();
        long graceSeconds;
        if (Metadata.isDeleting(old)) {
            long earlier = metadata.path(GRACE).asLong();
            startMillis = Timestamps.millis(metadata.path("deletionTimestamp")) - earlier * 1000;
            graceSeconds = requested == null ? earlier : Math.min(earlier, requested);
        } else {
            graceSeconds = bounded(target.resource().graceSeconds(old, requested));
            if (Metadata.generation(old) > 0) {
                metadata.put("generation", Metadata.generation(old) + 1);
            }
        }
        metadata.put("deletionTimestamp", Timestamps.seconds(startMillis + graceSeconds * 1000))
                .put(GRACE, graceSeconds);
        List<String> finalizers = finalizers(target.type(), old, options);
        metadata.remove("finalizers");
        finalizers.forEach(each -> metadata.withArrayProperty("finalizers").add(each));
        if (target.type().equals(ApiResource.NAMESPACES)) {
            object.withObjectProperty("status").put("phase", "Terminating");
        }
        return object;
    }

    /// Works like [#mark], and adds the condition by which a Job tells an eviction from a failure of its
    /// program.
    static ObjectNode markEvicted(WriteTarget target, JsonNode options) {
        ObjectNode pod = mark(target, options);
        if (!Metadata.isDeleting(target.existing())) {
            pod.withArray("/status/conditions")
                    .removeIf(each -> each.path("type").asText().equals("DisruptionTarget"))
                    .addObject()
                    .put("type", "DisruptionTarget")
                    .put("status", "True")
                    .put("reason", "EvictionByEvictionAPI")
                    .put("message", "Eviction API: evicting")
                    .put("lastTransitionTime", Timestamps.seconds(target.nowMillis()));
        }
        return pod;
    }

    private static long bounded(long seconds) {
        return seconds < 0 ? 1 : Math.min(seconds, Integer.MAX_VALUE);
    }

    private static List<String> finalizers(ApiResource type, ObjectNode old, JsonNode options) {
        var finalizers = new ArrayList<>(Metadata.finalizers(old));
        String policy = options.hasNonNull("orphanDependents")
                ? options.get("orphanDependents").asBoolean() ? "Orphan" : "Background"
                : options.path("propagationPolicy").asText("");
        // For backward compatibility, Kubernetes orphans the pods of these two kinds unless the deletion names
        // another policy.
        boolean orphansByDefault =
                type.equals(ApiResource.JOBS) || type.qualifiedPlural().equals("replicationcontrollers");
        if (policy.isEmpty() && orphansByDefault && !Metadata.isDeleting(old) && !finalizers.contains(FOREGROUND)) {
            policy = "Orphan";
        }
        if (!policy.isEmpty()) {
            require(finalizers, ORPHAN, policy.equals("Orphan"));
            require(finalizers, FOREGROUND, policy.equals("Foreground"));
        }
        if (type.equals(ApiResource.DEFINITIONS) && !Metadata.isDeleting(old)) {
            require(finalizers, CustomResources.CLEANUP_FINALIZER, true);
        }
        return finalizers;
    }

    private static void require(List<String> finalizers, String finalizer, boolean isPresent) {
        if (!isPresent) {
            finalizers.removeIf(finalizer::equals);
        } else if (!finalizers.contains(finalizer)) {
            finalizers.add(finalizer);
        }
    }

    /// Returns whether an object can be removed: it is marked as deleted, and neither a finalizer
    /// nor a grace period keeps it.
    static boolean isRemovable(ApiResource type, ObjectNode object) {
        return Metadata.isDeleting(object)
                && Metadata.finalizers(object).isEmpty()
                && object.path("metadata").path(GRACE).asLong() == 0
                && (!type.equals(ApiResource.NAMESPACES)
                        || object.at("/spec/finalizers").isEmpty());
    }
}
