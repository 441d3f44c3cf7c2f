package io.althing.feature.kubernetes.controller;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.ListOptions;
import io.althing.feature.kubernetes.api.ListPart;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.api.ObjectChange;
import io.althing.feature.kubernetes.api.ObjectWatch;
import io.althing.feature.kubernetes.api.WriteOptions;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.platform.controller.ControllerContext;
import io.althing.store.data.Limit;
import io.althing.store.share.FairExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Wraps an [ObjectApi] so that a write completes, on the controllers' thread, only when this
/// member's state contains it. So a reconciler never acts on a state that lacks its own last write.
final class CachedWrites implements ObjectApi {
    /// A write is prepared on the controllers' thread, where the work of other teams waits behind it.
    @Limit(
            of = "writes of Kubernetes' controllers in the namespaces of teams at the same time",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "the others wait")
    private static final int TEAM_WRITES_MAX = 16;

    private record Waiter(BooleanSupplier isCached, Runnable complete) {}

    private final FairExecutor teamWrites = new FairExecutor(TEAM_WRITES_MAX);
    private final ObjectApi api;
    private final ControllerContext platform;
    private final StoredObjects stored;
    private List<Waiter> waiters = new ArrayList<>();
    private long revision;

    CachedWrites(ObjectApi api, ControllerContext platform, StoredObjects stored) {
        this.api = api;
        this.platform = platform;
        this.stored = stored;
    }

    /// Notes that all changes up to a revision have been reported, and completes the writes
    /// that waited for it.
    void reached(long newRevision) {
        revision = newRevision;
        List<Waiter> earlier = waiters;
        waiters = new ArrayList<>();
        earlier.forEach(this::completeOrKeep);
    }

    private void completeOrKeep(Waiter waiter) {
        if (waiter.isCached.getAsBoolean()) {
            waiter.complete.run();
        } else {
            waiters.add(waiter);
        }
    }

    private <T> CompletableFuture<T> whenCached(CompletableFuture<T> write, Predicate<T> isCached) {
        return platform.await(write).thenCompose(result -> {
            var cached = new CompletableFuture<T>();
            completeOrKeep(new Waiter(() -> isCached.test(result), () -> cached.complete(result)));
            return cached;
        });
    }

    private CompletableFuture<Written> whenCached(CompletableFuture<Written> write) {
        return whenCached(write, written -> revision >= Metadata.revision(written.object()));
    }

    private <T> CompletableFuture<T> inTurn(String namespace, Supplier<CompletableFuture<T>> write) {
        String owner = platform.ownerOf(namespace);
        return owner.isEmpty() ? write.get() : teamWrites.submit(owner, () -> platform.await(write.get()));
    }

    @Override
    public List<Resource> resources() {
        return api.resources();
    }

    @Override
    public CompletableFuture<ObjectNode> get(ApiResource type, String namespace, String name, String subresource) {
        return platform.await(api.get(type, namespace, name, subresource));
    }

    @Override
    public CompletableFuture<Written> create(ApiResource type, ObjectNode object, WriteOptions options) {
        var created = inTurn(Metadata.namespace(object), () -> api.create(type, object, options));
        // The response to a binding or an eviction may have no revision, so read the pod to get one.
        return options.subresource().isEmpty()
                ? whenCached(created)
                : platform.await(created)
                        .thenCompose(written -> whenCached(
                                        api.get(type, Metadata.namespace(object), Metadata.name(object), ""),
                                        pod -> revision >= Metadata.revision(pod))
                                .handle((_, _) -> written));
    }

    @Override
    public CompletableFuture<Written> update(ApiResource type, ObjectNode object, WriteOptions options) {
        return whenCached(inTurn(Metadata.namespace(object), () -> api.update(type, object, options)));
    }

    @Override
    public CompletableFuture<Written> patch(
            ApiResource type,
            String namespace,
            String name,
            PatchType patchType,
            JsonNode patch,
            WriteOptions options) {
        return whenCached(inTurn(namespace, () -> api.patch(type, namespace, name, patchType, patch, options)));
    }

    @Override
    public CompletableFuture<Deleted> delete(
            ApiResource type, String namespace, String name, JsonNode deleteOptions, WriteOptions options) {
        return whenCached(
                inTurn(namespace, () -> api.delete(type, namespace, name, deleteOptions, options)),
                deleted -> revision >= Metadata.revision(deleted.object())
                        && !(deleted.isGone() && stored.keyOfUid(Metadata.uid(deleted.object())) != null));
    }

    @Override
    public CompletableFuture<Integer> deleteCollection(
            ApiResource type, String namespace, ListOptions selection, JsonNode deleteOptions, WriteOptions options) {
        return api.deleteCollection(type, namespace, selection, deleteOptions, options);
    }

    @Override
    public CompletableFuture<List<Resource>> latestResources() {
        return api.latestResources();
    }

    @Override
    public CompletableFuture<Resource> resolve(String group, String version, String plural) {
        return api.resolve(group, version, plural);
    }

    @Override
    public CompletableFuture<ListPart> list(ApiResource type, String namespace, ListOptions options) {
        return api.list(type, namespace, options);
    }

    @Override
    public CompletableFuture<ObjectWatch> watch(ApiResource type, String namespace, ListOptions options) {
        return api.watch(type, namespace, options);
    }

    @Override
    public CompletableFuture<List<ObjectChange>> history(
            ApiResource type, String namespace, String name, long before, int limit) {
        return api.history(type, namespace, name, before, limit);
    }

    @Override
    public CompletableFuture<Written> restore(
            ApiResource type, String namespace, String name, long earlier, WriteOptions options) {
        return whenCached(api.restore(type, namespace, name, earlier, options));
    }
}
