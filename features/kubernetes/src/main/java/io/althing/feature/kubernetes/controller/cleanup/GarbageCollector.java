package io.althing.feature.kubernetes.controller.cleanup;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.controller.ObjectReconciler;
import io.althing.feature.kubernetes.controller.ReconcilerContext;
import io.althing.feature.kubernetes.controller.ReconcilerSpec;
import io.althing.feature.kubernetes.controller.StoredObjects;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.state.ObjectTables;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// Deletes objects whose owners are gone, and implements the propagation policies `Foreground` and
/// `Orphan`.
///
/// It reads the member's state, which has all kinds and only moves forward. So an owner that is
/// missing after its dependent was read is really gone.
public final class GarbageCollector implements ObjectReconciler {
    public static final ReconcilerSpec SPEC = new ReconcilerSpec("garbage-collector", List.of(), GarbageCollector::new);

    private static final String FOREGROUND = "foregroundDeletion";
    private static final String ORPHAN = "orphan";
    private static final int ORPHANS_MAX = 32;
    private static final long UNKNOWN_KIND_MILLIS = 60_000;

    private final ReconcilerContext context;
    private final StoredObjects stored;

    private GarbageCollector(ReconcilerContext context) {
        this.context = context;
        this.stored = context.stored();
        context.limitQueue(() -> Stream.concat(stored.deleting(), stored.dependentsOfLostOwners()));
    }

    @Override
    public void changed(ObjectKey key, @Nullable ObjectNode old, @Nullable ObjectNode current) {
        if (old != null
                && current != null
                && Metadata.ownerReferences(old).equals(Metadata.ownerReferences(current))
                && Metadata.isDeleting(old) == Metadata.isDeleting(current)
                && Metadata.finalizers(old).equals(Metadata.finalizers(current))) {
            return;
        }
        if (old != null) {
            references(old)
                    .map(reference -> ownerOf(old, reference))
                    .filter(owner -> owner != null && owner.isDeleting())
                    .forEach(owner -> context.enqueue(
                            StoredObjects.keyOf(Objects.requireNonNull(owner).key())));
        }
        ObjectNode latest = Objects.requireNonNull(current == null ? old : current);
        if (current == null || waitsFor(current, FOREGROUND)) {
            context.enqueueAll(stored.dependents(Metadata.uid(latest), key.namespace()));
        }
        if (current != null && (Metadata.isDeleting(current) || hasLostOwner(current))) {
            context.enqueue(key);
        }
    }

    private boolean hasLostOwner(JsonNode object) {
        return references(object)
                .map(reference -> ownerOf(object, reference))
                .anyMatch(owner -> owner == null || owner.isDeleting());
    }

    private static boolean waitsFor(JsonNode object, String finalizer) {
        return Metadata.isDeleting(object) && Metadata.finalizers(object).contains(finalizer);
    }

    private static Stream<JsonNode> references(JsonNode object) {
        return StreamSupport.stream(Metadata.ownerReferences(object).spliterator(), false);
    }

    /// Returns the owner that a reference names, or null if it does not exist or is in another
    /// namespace.
    private ObjectTables.@Nullable Identity ownerOf(JsonNode object, JsonNode reference) {
        var owner = stored.identityOf(reference.path("uid").asText());
        return owner != null && owner.canOwnIn(Metadata.namespace(object)) ? owner : null;
    }

    /// Returns the metadata of an owner that is being deleted in the foreground, and otherwise null.
    private @Nullable ObjectNode inForeground(ObjectTables.@Nullable Identity owner) {
        ObjectNode object =
                owner != null && owner.isDeleting() ? stored.metadata(StoredObjects.keyOf(owner.key())) : null;
        return object != null && waitsFor(object, FOREGROUND) ? object : null;
    }

    @Override
    public CompletionStage<?> reconcile(ObjectKey key) {
        ObjectNode object = stored.metadata(key);
        if (object == null) {
            return completedFuture(null);
        }
        String uid = Metadata.uid(object);
        if (waitsFor(object, ORPHAN)) {
            var released = stored.dependents(uid, key.namespace())
                    .limit(ORPHANS_MAX)
                    .map(each -> stored.metadata(each) instanceof ObjectNode dependent
                            ? release(each, dependent, Set.of(uid))
                            : completedFuture(null))
                    .toArray(CompletableFuture<?>[]::new);
            return released.length == 0 ? finish(key, object, ORPHAN) : CompletableFuture.allOf(released);
        } else if (waitsFor(object, FOREGROUND)) {
            Set<ObjectKey> waiting = waitingOwners(object);
            boolean isBlocked = !stored.blockers(uid, key.namespace()).allMatch(waiting::contains);
            return isBlocked ? completedFuture(null) : finish(key, object, FOREGROUND);
        }
        return Metadata.isDeleting(object) ? completedFuture(null) : collect(key, object);
    }

    private static boolean isBlocking(JsonNode reference) {
        return reference.path("blockOwnerDeletion").asBoolean();
    }

    /// Returns the keys of all direct and indirect owners whose foreground deletion waits for this
    /// object. The object must not wait for one of them in turn, because that would be a deadlock.
    private Set<ObjectKey> waitingOwners(ObjectNode object) {
        Set<ObjectKey> keys = new HashSet<>();
        Set<String> seen = new HashSet<>();
        Deque<ObjectNode> open = new ArrayDeque<>(List.of(object));
        while (open.poll() instanceof ObjectNode next) {
            for (JsonNode reference : Metadata.ownerReferences(next)) {
                boolean isNew = isBlocking(reference)
                        && seen.add(Metadata.namespace(next) + "/"
                                + reference.path("uid").asText());
                var identity = isNew ? ownerOf(next, reference) : null;
                if (identity != null
                        && inForeground(identity) instanceof ObjectNode owner
                        && keys.add(StoredObjects.keyOf(identity.key()))) {
                    open.add(owner);
                }
            }
        }
        return keys;
    }

    private CompletableFuture<?> collect(ObjectKey key, ObjectNode object) {
        Set<String> leaving = new TreeSet<>();
        boolean isKept = false;
        boolean isAwaited = false;
        for (JsonNode reference : Metadata.ownerReferences(object)) {
            var owner = ownerOf(object, reference);
            if (owner == null ? isValidOwnerReference(key, object, reference) : inForeground(owner) != null) {
                leaving.add(reference.path("uid").asText());
                isAwaited |= owner != null;
            } else {
                isKept = true;
            }
        }
        if (leaving.isEmpty()) {
            return completedFuture(null);
        } else if (isKept) {
            return release(key, object, leaving);
        }
        // Always pass a policy, chosen by the object's finalizers. The default policy for a Job would orphan its
        // pods.
        List<String> finalizers = Metadata.finalizers(object);
        boolean isForeground = isAwaited
                        && stored.dependents(Metadata.uid(object), key.namespace())
                                .findAny()
                                .isPresent()
                || finalizers.contains(FOREGROUND);
        String policy = isForeground ? "Foreground" : finalizers.contains(ORPHAN) ? "Orphan" : "Background";
        return context.delete(context.typeOf(key), object, ObjectJson.object().put("propagationPolicy", policy));
    }

    /// Returns whether a reference could name an owner at all. It cannot if the kind is unknown, or
    /// if a cluster-scoped object names a namespaced owner. Such a reference is a mistake, so the
    /// object is not deleted because of it.
    private boolean isValidOwnerReference(ObjectKey key, JsonNode object, JsonNode reference) {
        String apiVersion = reference.path("apiVersion").asText();
        String group = apiVersion.substring(0, Math.max(0, apiVersion.indexOf('/')));
        String kind = reference.path("kind").asText();
        Optional<ApiResource> type = context.api().resources().stream()
                .map(Resource::type)
                .filter(each -> each.group().equals(group) && each.kind().equals(kind))
                .findFirst();
        if (type.isEmpty()) {
            context.enqueueAfter(key, UNKNOWN_KIND_MILLIS);
            return false;
        } else if (type.get().isNamespaced() && key.namespace().isEmpty()) {
            context.warning(
                    object,
                    "OwnerRefInvalidNamespace",
                    "an object without a namespace cannot have a " + kind
                            + " as its owner, and is not deleted with it");
            return false;
        }
        return true;
    }

    private CompletableFuture<?> release(ObjectKey key, ObjectNode object, Set<String> ownerUids) {
        ArrayNode references = Metadata.ownerReferences(object).deepCopy();
        return patch(
                key,
                object,
                "ownerReferences",
                references.removeIf(each -> ownerUids.contains(each.path("uid").asText())));
    }

    private CompletableFuture<?> finish(ObjectKey key, ObjectNode object, String finalizer) {
        ArrayNode finalizers = object.path("metadata").path("finalizers").deepCopy();
        return patch(
                key,
                object,
                "finalizers",
                finalizers.removeIf(each -> each.asText().equals(finalizer)));
    }

    private CompletableFuture<?> patch(ObjectKey key, ObjectNode object, String field, ArrayNode value) {
        ObjectNode patch = ObjectJson.object();
        Metadata.of(patch)
                .put("resourceVersion", Long.toString(Metadata.revision(object)))
                .set(field, value.isEmpty() ? null : value);
        return context.api()
                .patch(
                        context.typeOf(key),
                        key.namespace(),
                        key.name(),
                        ObjectApi.PatchType.MERGE,
                        patch,
                        context.options());
    }
}
