package io.althing.feature.kubernetes.custom;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.controller.BatchCursors;
import io.althing.feature.kubernetes.controller.ObjectReconciler;
import io.althing.feature.kubernetes.controller.ReconcilerContext;
import io.althing.feature.kubernetes.controller.ReconcilerSpec;
import io.althing.feature.kubernetes.controller.StatusConditions;
import io.althing.feature.kubernetes.controller.WriteFailures;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.state.ObjectTables.Category;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The controller for CustomResourceDefinitions. It deletes the objects of a definition that is
/// being deleted, migrates objects to the storage version, and accepts names that are no longer in
/// conflict.
public final class DefinitionReconciler implements ObjectReconciler {
    public static final ReconcilerSpec SPEC =
            new ReconcilerSpec("customresourcedefinition", List.of(ApiResource.DEFINITIONS), DefinitionReconciler::new);

    /// The condition that shows the progress of a migration.
    static final String MIGRATING = "StorageMigrating";

    private static final int BATCH = 50;
    private static final long RETRY_MILLIS = 5_000;

    private final ReconcilerContext context;

    private final BatchCursors batches;

    private record Failure(String message, boolean wouldLoseData) {}

    private DefinitionReconciler(ReconcilerContext context) {
        this.context = context;
        this.batches = new BatchCursors(context.stored(), BATCH);
    }

    @Override
    public void missedChanges() {
        context.enqueueAll(context.stored().keys(ApiResource.DEFINITIONS, null));
    }

    @Override
    public void changed(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode current) {
        if (ApiResource.DEFINITIONS.isKindOf(key)) {
            if (current == null) {
                batches.reset(key);
            }
            if (old == null
                    || current == null
                    || Metadata.generation(old) != Metadata.generation(current)
                    || Metadata.isDeleting(old) != Metadata.isDeleting(current)
                    || !old.at("/status/storedVersions").equals(current.at("/status/storedVersions"))) {
                context.enqueue(key);
                context.stored()
                        .load(context.stored().keys(ApiResource.DEFINITIONS, null))
                        .filter(each -> !StatusConditions.isTrue(each.path("status"), "NamesAccepted"))
                        .forEach(each -> context.enqueue(ApiResource.DEFINITIONS.keyOf(each)));
            }
        } else if (current == null) {
            ObjectKey owner = ApiResource.DEFINITIONS.key("", key.plural() + "." + key.group());
            if (context.stored().get(owner) instanceof ObjectNode definition && Metadata.isDeleting(definition)) {
                context.enqueue(owner);
            }
        }
    }

    @Override
    public CompletionStage<?> reconcile(ObjectKey key) {
        ObjectNode definition = context.stored().get(key);
        if (definition == null) {
            return completedFuture(null);
        } else if (Metadata.isDeleting(definition)) {
            return cleanUp(key, definition);
        } else if (!StatusConditions.isTrue(definition.path("status"), "NamesAccepted")) {
            // Every write of a definition checks its names for conflicts again, so an empty status update is
            // enough.
            return writeStatus(definition, _ -> {}).thenRun(() -> {
                if (context.stored().get(key) instanceof ObjectNode now
                        && StatusConditions.isTrue(now.path("status"), "NamesAccepted")) {
                    context.enqueue(key);
                }
            });
        }
        return definition.at("/status/storedVersions").size() > 1 ? migrate(key, definition) : completedFuture(null);
    }

    private CompletableFuture<?> writeStatus(ObjectNode definition, Consumer<ObjectNode> change) {
        ObjectNode copy = definition.deepCopy();
        change.accept(copy.withObjectProperty("status"));
        return context.api()
                .update(ApiResource.DEFINITIONS, copy, context.options().of("status"));
    }

    private CompletableFuture<?> report(ObjectNode definition, String type, String reason, String message) {
        return writeStatus(
                definition, status -> StatusConditions.set(status, type, "True", reason, message, context.nowMillis()));
    }

    private CompletionStage<?> cleanUp(ObjectKey key, ObjectNode definition) {
        ApiResource type = CustomResources.storedType(definition);
        Predicate<Category> all = categoriesOf(type);
        List<ObjectKey> left = context.stored().find(all, null, null, 1);
        if (left.isEmpty()) {
            ObjectNode released = definition.deepCopy();
            Metadata.of(released)
                    .withArrayProperty("finalizers")
                    .removeIf(each -> each.asText().equals(CustomResources.CLEANUP_FINALIZER));
            return context.api().update(ApiResource.DEFINITIONS, released, context.options());
        }
        List<ObjectKey> pending = batches.next(key, all.and(each -> !each.isDeleting()), null);
        if (pending.isEmpty()) {
            return report(
                    definition,
                    "Terminating",
                    "InstanceDeletionPending",
                    count(all) + " objects wait for their finalizers, such as " + nameOf(left.getFirst()));
        }
        return writeBatch(
                        key,
                        pending,
                        each -> context.api()
                                .delete(type, each.namespace(), each.name(), ObjectJson.object(), context.options()))
                .thenCompose(failure -> report(
                        definition,
                        "Terminating",
                        failure.isEmpty() ? "InstanceDeletionInProgress" : "InstanceDeletionFailed",
                        failure.map(Failure::message).orElse("CustomResource deletion is in progress")));
    }

    private static Predicate<Category> categoriesOf(ApiResource type) {
        return each -> each.group().equals(type.group()) && each.plural().equals(type.plural());
    }

    private long count(Predicate<Category> selected) {
        return context.stored().counts(selected, null).values().stream()
                .mapToLong(Integer::longValue)
                .sum();
    }

    private CompletionStage<?> migrate(ObjectKey key, ObjectNode definition) {
        ApiResource stored = CustomResources.storedType(definition);
        Predicate<Category> all = categoriesOf(stored);
        Predicate<Category> migrated = each -> each.apiVersion().equals(stored.apiVersion());
        List<ObjectKey> pending = batches.next(key, all.and(migrated.negate()), null);
        String progress = count(all.and(migrated)) + " of " + count(all) + " objects are stored as " + stored.version();
        if (pending.isEmpty()) {
            return writeStatus(definition, status -> {
                        status.putArray("storedVersions").add(stored.version());
                        StatusConditions.set(status, MIGRATING, "False", "Succeeded", progress, context.nowMillis());
                    })
                    .thenRun(() -> context.normal(definition, "StorageMigrated", progress));
        }
        ApiResource served = context.servedTypeOf(pending.getFirst()).orElse(null);
        if (served == null) {
            context.enqueueAfter(key, RETRY_MILLIS);
            return report(definition, MIGRATING, "Failing", progress + "; no version is served");
        }
        return writeBatch(
                        key,
                        pending,
                        each -> context.api()
                                .patch(
                                        served,
                                        each.namespace(),
                                        each.name(),
                                        ObjectApi.PatchType.MIGRATE,
                                        ObjectJson.object(),
                                        context.options()))
                .thenCompose(failure -> report(
                        definition,
                        MIGRATING,
                        failure.map(each -> each.wouldLoseData ? "WouldLoseData" : "Failing")
                                .orElse("InProgress"),
                        progress + failure.map(each -> "; " + each.message).orElse("")));
    }

    /// Calls `write` for a batch of objects, and schedules the next pass. Returns the first
    /// failure, if there is one.
    private CompletableFuture<Optional<Failure>> writeBatch(
            ObjectKey key, List<ObjectKey> batch, Function<ObjectKey, CompletableFuture<?>> write) {
        List<CompletableFuture<Optional<Failure>>> writes = batch.stream()
                .map(each -> write.apply(each)
                        .handle((_, failure) -> failure == null || WriteFailures.isRace(failure)
                                ? Optional.<Failure>empty()
                                : Optional.of(new Failure(
                                        nameOf(each) + ": " + WriteFailures.message(failure),
                                        WriteFailures.code(failure) == ObjectApi.WOULD_LOSE_DATA))))
                .toList();
        return CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new)).thenApply(_ -> {
            Optional<Failure> failure = writes.stream()
                    .flatMap(each -> each.getNow(Optional.empty()).stream())
                    .findFirst();
            if (failure.filter(Failure::wouldLoseData).isPresent()) {
                // This failure lasts until a user acts. Moving on to the next batch would rewrite the condition
                // endlessly.
                batches.reset(key);
            }
            context.enqueueAfter(key, failure.isPresent() && !batches.hasMore(key) ? RETRY_MILLIS : 10);
            return failure;
        });
    }

    private static String nameOf(ObjectKey key) {
        return key.namespace().isEmpty() ? key.name() : key.namespace() + "/" + key.name();
    }
}
