package io.althing.feature.kubernetes.controller.cleanup;

import static io.althing.feature.kubernetes.object.ApiResource.NAMESPACES;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.controller.BatchCursors;
import io.althing.feature.kubernetes.controller.ObjectReconciler;
import io.althing.feature.kubernetes.controller.ReconcilerContext;
import io.althing.feature.kubernetes.controller.ReconcilerSpec;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.feature.kubernetes.controller.StoredObjects;
import io.althing.feature.kubernetes.controller.WriteFailures;
import io.althing.feature.kubernetes.controller.WritePlan;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.state.ObjectTables;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Deletes all objects in a namespace that is being deleted. It reports the remaining objects in
/// the namespace's conditions, and removes the finalizer when the namespace is empty. The store
/// rejects new objects in such a namespace.
public final class NamespaceCleaner implements ObjectReconciler {
    public static final ReconcilerSpec SPEC = new ReconcilerSpec("namespace", List.of(), NamespaceCleaner::new);

    private static final String FINALIZER = "kubernetes";
    private static final int DELETIONS_MAX = 64;

    /// The condition about finalizers counts those of at most this many objects.
    private static final int EXAMINED_MAX = 256;

    private final ReconcilerContext context;
    private final StoredObjects stored;
    private final BatchCursors batches;

    private NamespaceCleaner(ReconcilerContext context) {
        this.context = context;
        this.stored = context.stored();
        this.batches = new BatchCursors(stored, DELETIONS_MAX);
        context.limitQueue(() -> stored.namespaces(true));
    }

    @Override
    public void changed(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode current) {
        if (!NAMESPACES.isKindOf(key)) {
            if (!key.namespace().isEmpty() && stored.isTerminating(key.namespace())) {
                context.enqueue(NAMESPACES.key("", key.namespace()));
            }
        } else if (current != null && Metadata.isDeleting(current)) {
            context.enqueue(key);
        }
    }

    @Override
    public CompletionStage<?> reconcile(ObjectKey key) {
        ObjectNode namespace = stored.get(key);
        if (namespace == null
                || !Metadata.isDeleting(namespace)
                || !ObjectJson.texts(namespace.at("/spec/finalizers")).contains(FINALIZER)) {
            return completedFuture(null);
        }
        if (stored.find(_ -> true, key.name(), null, 1).isEmpty()) {
            ObjectNode finalized = namespace.deepCopy();
            finalized
                    .withArray("/spec/finalizers")
                    .removeIf(each -> each.asText().equals(FINALIZER));
            return context.api().update(NAMESPACES, finalized, context.options().of("finalize"));
        }
        // Pods go first, because a stopping pod may still need its Secrets, its roles and its NetworkPolicies.
        boolean hasPods = stored.keys(ApiResource.PODS, key.name()).findAny().isPresent();
        Predicate<ObjectTables.Category> isNext = category -> !category.isDeleting()
                && (!hasPods || (category.group().isEmpty() && category.plural().equals(ApiResource.PODS.plural())));
        var deletions =
                batches.next(key, isNext, key.name()).stream().map(this::delete).toArray(CompletableFuture<?>[]::new);
        if (deletions.length == 0) {
            return report(key, namespace, "");
        }
        return CompletableFuture.allOf(deletions)
                .exceptionallyCompose(failure -> (WriteFailures.isRefusal(failure)
                                ? report(key, namespace, WriteFailures.message(failure))
                                : completedFuture(null))
                        .thenCompose(_ -> CompletableFuture.failedFuture(failure)));
    }

    private CompletableFuture<?> delete(ObjectKey key) {
        return completedFuture(key)
                .thenCompose(_ -> context.api()
                        .delete(
                                context.typeOf(key),
                                key.namespace(),
                                key.name(),
                                ObjectJson.object().put("propagationPolicy", "Background"),
                                context.options()));
    }

    /// Writes the conditions that show what remains in the namespace.
    ///
    /// @param refusal the reason why a deletion was rejected; empty if none was
    private CompletableFuture<?> report(ObjectKey key, ObjectNode namespace, String refusal) {
        Map<String, Integer> resources = new TreeMap<>();
        Map<String, Integer> finalizers = new TreeMap<>();
        stored.counts(_ -> true, key.name())
                .forEach((each, count) -> resources.merge(each.plural() + "." + each.group(), count, Integer::sum));
        for (ObjectKey each : stored.find(_ -> true, key.name(), null, EXAMINED_MAX)) {
            if (stored.metadata(each) instanceof ObjectNode object) {
                Metadata.finalizers(object).forEach(name -> finalizers.merge(name, 1, Integer::sum));
            }
        }
        ObjectNode status = StatusConditions.statusOf(namespace);
        long nowMillis = context.nowMillis();
        if (refusal.isEmpty()) {
            StatusConditions.set(
                    status,
                    "NamespaceDeletionContentFailure",
                    "False",
                    "ContentDeleted",
                    "All content successfully deleted, may be waiting on finalization",
                    nowMillis);
        } else if (!StatusConditions.isTrue(status, "NamespaceDeletionContentFailure")) {
            StatusConditions.set(
                    status,
                    "NamespaceDeletionContentFailure",
                    "True",
                    "ContentDeletionFailed",
                    "Failed to delete all resource types: " + refusal,
                    nowMillis);
        }
        StatusConditions.set(
                status,
                "NamespaceContentRemaining",
                "True",
                "SomeResourcesRemain",
                "Some resources are remaining: " + counts(resources, " has "),
                nowMillis);
        if (finalizers.isEmpty()) {
            StatusConditions.set(
                    status,
                    "NamespaceFinalizersRemaining",
                    "False",
                    "ContentHasNoFinalizers",
                    "All content-preserving finalizers finished",
                    nowMillis);
        } else {
            StatusConditions.set(
                    status,
                    "NamespaceFinalizersRemaining",
                    "True",
                    "SomeFinalizersRemain",
                    "Some content in the namespace has finalizers remaining: " + counts(finalizers, " in "),
                    nowMillis);
        }
        return context.run(key, namespace, new WritePlan().status(NAMESPACES, namespace, status));
    }

    private static String counts(Map<String, Integer> counts, String link) {
        return counts.entrySet().stream()
                .limit(DELETIONS_MAX)
                .map(each -> each.getKey() + link + each.getValue() + " resource instances")
                .collect(Collectors.joining(", "));
    }
}
