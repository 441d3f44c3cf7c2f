package io.althing.feature.kubernetes.service.read;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.EncodedObject;
import io.althing.feature.kubernetes.api.ListOptions;
import io.althing.feature.kubernetes.api.ListPart;
import io.althing.feature.kubernetes.api.ObjectChange;
import io.althing.feature.kubernetes.api.ObjectWatch;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.service.storage.ClusterFailures;
import io.althing.feature.kubernetes.service.storage.MemberObjects;
import io.althing.feature.kubernetes.service.storage.ObjectCodec;
import io.althing.feature.kubernetes.service.storage.StoreLink;
import io.althing.feature.kubernetes.state.ObjectDeletion;
import io.althing.feature.kubernetes.state.ObjectTables;
import io.althing.feature.kubernetes.state.ObjectVersion;
import io.althing.feature.kubernetes.state.PastObjects;
import io.althing.feature.kubernetes.state.StoredKey;
import io.althing.feature.kubernetes.state.StoredObject;
import io.althing.platform.state.RefusalException;
import io.althing.store.data.Limit;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Implements get, list and history for one client or controller. Its methods must be called on the
/// executor of the link.
public record ObjectReader(MemberObjects objects, StoreLink link) {
    private static final int PART_OBJECTS = 256;
    private static final int PART_BYTES = 256 << 10;

    @Limit(
            of = "changes in one page of a Kubernetes object's history",
            per = Limit.Per.REQUEST,
            beyond = "the client asks for the earlier ones")
    private static final int HISTORY_MAX = 1_000;

    private static final int HISTORY_BYTES = 2 << 20;

    /// Returns the latest version of an object. The read is linearizable.
    public CompletableFuture<ObjectNode> get(ApiResource type, String namespace, String name) {
        return link.catchUp().thenCompose(_ -> {
            Resource resource = objects.require(type);
            var version = objects.read(keys -> Optional.ofNullable(
                            ObjectVersion.latest(keys, ObjectCodec.keyOf(resource.storedType(), namespace, name))))
                    .orElseThrow(() -> ApiStatusException.notFound(type, name));
            return serve(resource, version);
        });
    }

    /// Returns an object as it was at a revision.
    public CompletableFuture<ObjectNode> getAt(ApiResource type, String namespace, String name, long revision) {
        return reach(revision).thenCompose(_ -> {
            Resource resource = objects.require(type);
            var version = objects.readPast(past -> Optional.ofNullable(
                            past.at(ObjectCodec.keyOf(resource.storedType(), namespace, name), revision)))
                    .orElseThrow(() -> new ApiStatusException(
                            404,
                            "NotFound",
                            type.qualifiedPlural() + " \"" + name + "\" has no version at revision " + revision
                                    + ": choose one from its history"));
            return serve(resource, version);
        });
    }

    public CompletableFuture<ObjectNode> serve(Resource resource, ObjectVersion version) {
        return link.await(objects.codec().serve(resource, List.of(version)))
                .thenApply(served -> served.getFirst().tree());
    }

    /// See [io.althing.feature.kubernetes.api.ObjectApi#history].
    public CompletableFuture<List<ObjectChange>> history(
            ApiResource type, String namespace, String name, long before, int limit) {
        return link.catchUp().thenCompose(_ -> {
            Resource resource = objects.require(type);
            StoredKey key = ObjectCodec.keyOf(resource.storedType(), namespace, name);
            long newest = before > 0 ? before - 1 : Long.MAX_VALUE;
            var changes = fitting(objects.readPast(
                    past -> past.history(key, newest, Math.clamp(limit, 1, HISTORY_MAX), HISTORY_BYTES)));
            if (changes.isEmpty() && before <= 0) {
                throw ApiStatusException.notFound(type, name);
            }
            return link.await(objects.codec()
                            .serve(
                                    resource,
                                    changes.stream()
                                            .map(PastObjects.Change::version)
                                            .toList()))
                    .thenApply(served -> IntStream.range(0, changes.size())
                            .mapToObj(
                                    i -> describe(changes.get(i), served.get(i).tree()))
                            .toList());
        });
    }

    /// Returns the leading changes that fit into memory. It stops once their parsed trees together
    /// reach the memory limit for one object.
    private static List<PastObjects.Change> fitting(List<PastObjects.Change> changes) {
        int count = 0;
        for (long bytes = 0; count < changes.size() && bytes < ObjectCodec.MEMORY_BYTES_MAX; count++) {
            bytes += ObjectCodec.memoryOf(changes.get(count).version().content());
        }
        return changes.subList(0, count);
    }

    private static ObjectChange describe(PastObjects.Change change, ObjectNode object) {
        if (change.deletion() instanceof ObjectDeletion deletion) {
            return new ObjectChange(
                    deletion.revision(), ObjectWatch.EventType.DELETED, deletion.timeMillis(), deletion.user(), object);
        }
        StoredObject stored = change.version().object();
        boolean isNew = stored.previousRevision() == 0 || stored.previousDeletion() != null;
        return new ObjectChange(
                change.revision(),
                isNew ? ObjectWatch.EventType.ADDED : ObjectWatch.EventType.MODIFIED,
                stored.timeMillis(),
                stored.user(),
                object);
    }

    public CompletableFuture<ListPart> list(ApiResource type, String namespace, ListOptions options) {
        ListRules.checkList(options);
        long limit = options.limit() > 0 ? options.limit() : Long.MAX_VALUE;
        if (!options.continueToken().isEmpty()) {
            var token = ContinueToken.parse(options.continueToken());
            return (token.revision() == 0 ? latest() : reach(token.revision()).thenApply(_ -> token.revision()))
                    .thenCompose(revision -> {
                        var selection = new ObjectSelection(objects.require(type), namespace, options);
                        var after = ObjectCodec.keyOf(selection.resource.storedType(), token.namespace(), token.name());
                        return part(selection, after, revision, limit);
                    });
        }
        long asked = ListRules.revision(options);
        String match = options.resourceVersionMatch();
        boolean isExact = asked > 0 && (match.equals(ListRules.EXACT) || match.isEmpty() && options.limit() > 0);
        return notOlderThan(options)
                .thenCompose(revision -> part(
                        new ObjectSelection(objects.require(type), namespace, options),
                        null,
                        isExact ? asked : revision,
                        limit));
    }

    /// Waits until this member's state is as new as the `resourceVersion` of the options requires,
    /// and returns the member's revision.
    CompletableFuture<Long> notOlderThan(ListOptions options) {
        return options.resourceVersion().isEmpty() ? latest() : reach(ListRules.revision(options));
    }

    private CompletableFuture<Long> latest() {
        return link.catchUp().thenApply(_ -> objects.read(KeyspaceView::revision));
    }

    /// Waits until this member has reached a revision, and returns its current revision. Fails with
    /// status 504 if the cluster has not reached that revision.
    private CompletableFuture<Long> reach(long revision) {
        long own = objects.read(KeyspaceView::revision);
        if (own >= revision && objects.member().isCaughtUp()) {
            return CompletableFuture.completedFuture(own);
        }
        return latest().thenApply(current -> {
            if (current < revision) {
                throw new ApiStatusException(
                                504,
                                "Timeout",
                                "Timeout: Too large resource version: " + revision + ", current: " + current)
                        .causedBy(List.of(new FieldError("ResourceVersionTooLarge", "", "Too large resource version")))
                        .retryAfter(1);
            }
            return current;
        });
    }

    /// Reads the next chunk of a list.
    ///
    /// @param after the key after which the chunk begins; null for the first chunk
    /// @param limit the maximum number of objects that the list may still return
    @SuppressWarnings("FutureReturnValueIgnored") // The inner future is returned through thenCompose.
    CompletableFuture<ListPart> part(ObjectSelection selection, @Nullable StoredKey after, long revision, long limit) {
        int countMax = selection.selectsAll() ? (int) Math.min(limit, PART_OBJECTS) : PART_OBJECTS;
        PastObjects.Batch batch;
        try {
            batch = objects.readPast(past -> past.list(selection.scope, after, revision, countMax, PART_BYTES));
        } catch (RefusalException _) {
            throw expired(after, revision);
        }
        List<ObjectVersion> versions = batch.objects().stream()
                .filter(each -> selection.selects(each.key()))
                .toList();
        return link.await(objects.codec().serve(selection.resource, versions)).thenApply(served -> {
            var items = new ArrayList<EncodedObject>();
            for (int i = 0; i < served.size(); i++) {
                if (selection.selects(served.get(i))) {
                    items.add(served.get(i));
                }
                if (items.size() == limit && (i + 1 < served.size() || batch.last() != null)) {
                    return endOfPage(selection, items, versions.get(i).key(), revision);
                }
            }
            StoredKey last = batch.last();
            return new ListPart(
                    revision,
                    items,
                    "",
                    0,
                    last == null
                            ? null
                            : () -> ClusterFailures.translated(
                                    link,
                                    CompletableFuture.supplyAsync(
                                                    () -> part(selection, last, revision, limit - items.size()), link)
                                            .thenCompose(next -> next)));
        });
    }

    private ListPart endOfPage(ObjectSelection selection, List<EncodedObject> items, StoredKey last, long revision) {
        int remaining =
                selection.selectsAll() ? objects.read(selection.scope.in(ObjectTables.OBJECTS, last)::count) : 0;
        return new ListPart(revision, items, ContinueToken.after(last, revision), remaining, null);
    }

    private ApiStatusException expired(@Nullable StoredKey after, long revision) {
        if (after == null) {
            return ApiStatusException.expired("too old resource version: " + revision + " ("
                    + objects.readPast(PastObjects::oldestRevision) + ")");
        }
        return ApiStatusException.expired(
                        "The provided continue parameter is too old to display a consistent list result."
                                + " You can start a new list without the continue parameter,"
                                + " or use the continue token in this response to retrieve the remainder"
                                + " of the results,"
                                + " which may be inconsistent with the earlier pages.")
                .continuedBy(ContinueToken.after(after, 0));
    }
}
