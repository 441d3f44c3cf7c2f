package io.althing.feature.kubernetes.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.resource.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The verbs of the API for one user. Any thread; no method blocks. A future fails with an [ApiStatusException],
/// possibly as
/// the cause of a `CompletionException`. Arguments and results are never changed. A namespace is empty for a kind
/// without namespaces, and in lists and watches for all namespaces.
public interface ObjectApi {
    /// The status code with which [PatchType#MIGRATE] fails if the storage version cannot hold all data.
    int WOULD_LOSE_DATA = 412;

    enum PatchType {
        JSON,
        MERGE,
        STRATEGIC,
        APPLY,

        /// Changes nothing, and stores the object in the storage version. Only controllers use it.
        MIGRATE
    }

    /// @param isCreated whether the object did not exist before
    record Written(ObjectNode object, boolean isCreated) {}

    /// @param isGone false while finalizers or a grace period keep the object
    record Deleted(ObjectNode object, boolean isGone) {}

    /// Returns all served resources, as this member knows them.
    List<Resource> resources();

    CompletableFuture<ObjectNode> get(ApiResource type, String namespace, String name, String subresource);

    /// With the subresources `binding` and `eviction`, the object is a `Binding` or an `Eviction` with the pod's name.
    CompletableFuture<Written> create(ApiResource type, ObjectNode object, WriteOptions options);

    CompletableFuture<Written> update(ApiResource type, ObjectNode object, WriteOptions options);

    CompletableFuture<Written> patch(
            ApiResource type, String namespace, String name, PatchType patchType, JsonNode patch, WriteOptions options);

    /// @param deleteOptions a `DeleteOptions` of Kubernetes; may be empty
    CompletableFuture<Deleted> delete(
            ApiResource type, String namespace, String name, JsonNode deleteOptions, WriteOptions options);

    /// Deletes the selected objects one by one, and returns how many there were.
    CompletableFuture<Integer> deleteCollection(
            ApiResource type, String namespace, ListOptions selection, JsonNode deleteOptions, WriteOptions options);

    /// Returns all served resources, with each definition that any member has acknowledged before this call.
    CompletableFuture<List<Resource>> latestResources();

    /// Returns a served resource. It fails with the code 404 only if no member serves it.
    CompletableFuture<Resource> resolve(String group, String version, String plural);

    /// Returns the first part of a list.
    CompletableFuture<ListPart> list(ApiResource type, String namespace, ListOptions options);

    /// Returns a whole list, which must be small enough for the memory.
    default CompletableFuture<List<ObjectNode>> listAll(ApiResource type, String namespace, ListOptions options) {
        return list(type, namespace, options).thenCompose(first -> first.collectInto(new ArrayList<>()));
    }

    /// Opens a watch, which the caller must close.
    CompletableFuture<ObjectWatch> watch(ApiResource type, String namespace, ListOptions options);

    /// Returns the changes of an object that compaction has left, the newest first. The object may be deleted.
    ///
    /// @param before only changes before this revision; 0 for all
    /// @param limit most changes, at least 1. There are fewer if they take more than some megabytes
    CompletableFuture<List<ObjectChange>> history(
            ApiResource type, String namespace, String name, long before, int limit);

    /// Writes an object again as it was at a revision, except for its status. This is an update with all checks, or a
    /// creation if the object is deleted.
    CompletableFuture<Written> restore(
            ApiResource type, String namespace, String name, long revision, WriteOptions options);
}
