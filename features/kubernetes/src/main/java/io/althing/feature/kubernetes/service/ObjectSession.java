package io.althing.feature.kubernetes.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.EncodedObject;
import io.althing.feature.kubernetes.api.ListOptions;
import io.althing.feature.kubernetes.api.ListPart;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.api.ObjectChange;
import io.althing.feature.kubernetes.api.ObjectWatch;
import io.althing.feature.kubernetes.api.WriteOptions;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.Timestamps;
import io.althing.feature.kubernetes.object.UserInfo;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.feature.kubernetes.service.read.ObjectReader;
import io.althing.feature.kubernetes.service.storage.ClusterFailures;
import io.althing.feature.kubernetes.service.storage.StoreLink;
import io.althing.feature.kubernetes.service.write.ObjectWriter;
import io.althing.feature.kubernetes.service.write.Scales;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/// Implements [ObjectApi] for one user. It starts each request through the user's [StoreLink], and
/// converts failures to Kubernetes errors.
final class ObjectSession implements ObjectApi {
    private static final int HISTORY_SHOWN = 100;
    private static final int DELETIONS_AT_ONCE = 32;

    private final ObjectService service;
    private final StoreLink link;
    private final ObjectReader reader;
    private final ObjectWriter writer;

    ObjectSession(ObjectService service, StoreLink link, UserInfo user) {
        this.service = service;
        this.link = link;
        this.reader = new ObjectReader(service.objects, link);
        this.writer = new ObjectWriter(reader, service.writes, user);
    }

    private <T> CompletableFuture<T> request(String namespace, Supplier<CompletableFuture<T>> work) {
        return ClusterFailures.translated(
                link,
                link.begin(
                        namespace,
                        () -> FirstObjects.exist(service.objects)
                                ? work.get()
                                : link.await(service.createFirstObjects(link)).thenCompose(_ -> work.get())));
    }

    @Override
    public List<Resource> resources() {
        return service.objects.resources();
    }

    @Override
    public CompletableFuture<List<Resource>> latestResources() {
        return ClusterFailures.translated(
                link, link.begin("", () -> link.catchUp().thenApplyAsync(_ -> resources(), link)));
    }

    @Override
    public CompletableFuture<Resource> resolve(String group, String version, String plural) {
        return ClusterFailures.translated(
                link,
                link.begin(
                        "",
                        () -> service.objects.resource(group, version, plural) instanceof Resource known
                                ? CompletableFuture.completedFuture(known)
                                : link.catchUp()
                                        .thenApply(_ -> service.objects.require(
                                                new ApiResource(group, version, plural, "", false)))));
    }

    @Override
    public CompletableFuture<ObjectNode> get(ApiResource type, String namespace, String name, String subresource) {
        if (subresource.equals("history")) {
            return history(type, namespace, name, 0, HISTORY_SHOWN).thenApply(ObjectSession::historyOf);
        }
        return request(
                namespace,
                () -> reader.get(type, namespace, name).thenApply(object -> {
                    Resource resource = service.objects.require(type);
                    ObjectWriter.requireSubresource(resource, subresource);
                    return subresource.equals("scale") ? Scales.of(resource, object) : object;
                }));
    }

    private static ObjectNode historyOf(List<ObjectChange> changes) {
        ObjectNode history =
                ObjectJson.object().put("apiVersion", "althing.io/v1").put("kind", "History");
        ArrayNode items = history.putArray("changes");
        changes.forEach(each -> items.addObject()
                .put("revision", each.revision())
                .put("type", each.type().name())
                .put("time", Timestamps.seconds(each.timeMillis()))
                .put("user", each.user())
                .set("object", each.object()));
        return history;
    }

    @Override
    public CompletableFuture<Written> create(ApiResource type, ObjectNode object, WriteOptions options) {
        String namespace = Metadata.namespace(object);
        boolean isPod = type.equals(ApiResource.PODS);
        return switch (options.subresource()) {
            case "" -> request(namespace, () -> writer.create(type, object, options));
            case "restore" ->
                restore(
                        type,
                        namespace,
                        Metadata.name(object),
                        object.path("revision").asLong(),
                        options);
            case String name
            when isPod && name.equals("binding") ->
                request(namespace, () -> writer.bind(object, options).thenApply(ObjectSession::success));
            case String name
            when isPod && name.equals("eviction") ->
                request(namespace, () -> writer.evict(object, options).thenApply(deleted -> success(deleted.object())));
            default -> CompletableFuture.failedFuture(ClusterFailures.unknownResource());
        };
    }

    /// Returns a successful `Status` that carries the revision of a write.
    private static Written success(ObjectNode written) {
        ObjectNode status = ObjectJson.object().put("kind", "Status").put("apiVersion", "v1");
        Metadata.of(status).put("resourceVersion", Long.toString(Metadata.revision(written)));
        return new Written(status.put("status", "Success").put("code", 201), true);
    }

    @Override
    public CompletableFuture<Written> update(ApiResource type, ObjectNode object, WriteOptions options) {
        return request(Metadata.namespace(object), () -> writer.update(type, object, options));
    }

    @Override
    public CompletableFuture<Written> patch(
            ApiResource type,
            String namespace,
            String name,
            PatchType patchType,
            JsonNode patch,
            WriteOptions options) {
        return request(namespace, () -> writer.patch(type, namespace, name, patchType, patch, options));
    }

    @Override
    public CompletableFuture<Deleted> delete(
            ApiResource type, String namespace, String name, JsonNode deleteOptions, WriteOptions options) {
        return request(namespace, () -> writer.delete(type, namespace, name, deleteOptions, options));
    }

    @Override
    public CompletableFuture<Integer> deleteCollection(
            ApiResource type, String namespace, ListOptions selection, JsonNode deleteOptions, WriteOptions options) {
        Function<ObjectNode, CompletableFuture<?>> delete = object -> {
            var deleted =
                    writer.delete(type, Metadata.namespace(object), Metadata.name(object), deleteOptions, options);
            return deleted.exceptionallyCompose(failure ->
                    ClusterFailures.hasCode(failure, 404) ? CompletableFuture.completedFuture(null) : deleted);
        };
        return request(
                namespace,
                () -> reader.list(type, namespace, selection).thenCompose(part -> deleteFrom(part, 0, delete, 0)));
    }

    private static CompletableFuture<Integer> deleteFrom(
            ListPart part, int from, Function<ObjectNode, CompletableFuture<?>> delete, int earlier) {
        int to = Math.min(part.items().size(), from + DELETIONS_AT_ONCE);
        if (from < to) {
            return CompletableFuture.allOf(part.items().subList(from, to).stream()
                            .map(EncodedObject::tree)
                            .map(delete)
                            .toArray(CompletableFuture[]::new))
                    .thenCompose(_ -> deleteFrom(part, to, delete, earlier));
        }
        var next = part.next();
        return next == null
                ? CompletableFuture.completedFuture(earlier + to)
                : next.get().thenCompose(following -> deleteFrom(following, 0, delete, earlier + to));
    }

    @Override
    public CompletableFuture<ListPart> list(ApiResource type, String namespace, ListOptions options) {
        return request(namespace, () -> reader.list(type, namespace, options));
    }

    @Override
    public CompletableFuture<ObjectWatch> watch(ApiResource type, String namespace, ListOptions options) {
        return request(namespace, () -> service.watches.open(reader, type, namespace, options));
    }

    @Override
    public CompletableFuture<List<ObjectChange>> history(
            ApiResource type, String namespace, String name, long before, int limit) {
        return request(namespace, () -> reader.history(type, namespace, name, before, limit));
    }

    @Override
    public CompletableFuture<Written> restore(
            ApiResource type, String namespace, String name, long revision, WriteOptions options) {
        return request(namespace, () -> writer.restore(type, namespace, name, revision, options));
    }
}
