package io.althing.feature.kubernetes.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.resource.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The operations of the Kubernetes API, executed on behalf of one user. Implementations are
/// thread-safe, and no method blocks.
///
/// A future fails with an [ApiStatusException], which may be the cause of a `CompletionException`.
/// Arguments are not modified, and callers must not modify results. Pass the empty namespace for a
/// cluster-scoped kind, or to list or watch all namespaces.
public interface ObjectApi {
    /// The status code with which [PatchType#MIGRATE] fails if the storage version cannot hold all data.
    int WOULD_LOSE_DATA = 412;

    enum PatchType {
        JSON,
        MERGE,
        STRATEGIC,
        APPLY,

        /// Rewrites the object in the storage version without changing its content. Only
        /// controllers use it.
        MIGRATE
    }

    /// The result of a create, an update or a patch.
    ///
    /// @param isCreated whether the object did not exist before
    record Written(ObjectNode object, boolean isCreated) {}

    /// The result of a deletion.
    ///
    /// @param isGone whether the object was removed; false if finalizers or a grace period still
    ///     keep it
    record Deleted(ObjectNode object, boolean isGone) {}

    /// Returns all served resources, as this member knows them.
    List<Resource> resources();

    CompletableFuture<ObjectNode> get(ApiResource type, String namespace, String name, String subresource);

    /// Creates an object. For the subresources `binding` and `eviction`, pass a `Binding` or an
    /// `Eviction` that has the pod's name.
    CompletableFuture<Written> create(ApiResource type, ObjectNode object, WriteOptions options);

    CompletableFuture<Written> update(ApiResource type, ObjectNode object, WriteOptions options);

    CompletableFuture<Written> patch(
            ApiResource type, String namespace, String name, PatchType patchType, JsonNode patch, WriteOptions options);

    /// Deletes an object, or marks it for deletion if it has finalizers or a grace period.
    ///
    /// @param deleteOptions the Kubernetes `DeleteOptions`; may be an empty object
    CompletableFuture<Deleted> delete(
            ApiResource type, String namespace, String name, JsonNode deleteOptions, WriteOptions options);

    /// Deletes the selected objects one by one, and returns how many there were.
    CompletableFuture<Integer> deleteCollection(
            ApiResource type, String namespace, ListOptions selection, JsonNode deleteOptions, WriteOptions options);

    /// Returns all served resources. Unlike [#resources], the result includes every custom resource
    /// definition that any member acknowledged before this call.
    CompletableFuture<List<Resource>> latestResources();

    /// Looks up a served resource. It fails with status 404 only if the resource is unknown in the
    /// whole cluster, not just because this member lags behind.
    CompletableFuture<Resource> resolve(String group, String version, String plural);

    /// Returns the first part of a list.
    CompletableFuture<ListPart> list(ApiResource type, String namespace, ListOptions options);

    /// Returns all selected objects in one list. Use it only if they fit into memory.
    default CompletableFuture<List<ObjectNode>> listAll(ApiResource type, String namespace, ListOptions options) {
        return list(type, namespace, options).thenCompose(first -> first.collectInto(new ArrayList<>()));
    }

    /// Opens a watch, which the caller must close.
    CompletableFuture<ObjectWatch> watch(ApiResource type, String namespace, ListOptions options);

    /// Returns the changes of an object that have not been compacted yet, newest first. This also
    /// works for a deleted object.
    ///
    /// @param before return only changes before this revision; 0 for no such bound
    /// @param limit the maximum number of changes, at least 1. Fewer are returned if they would
    ///     exceed a few megabytes
    CompletableFuture<List<ObjectChange>> history(
            ApiResource type, String namespace, String name, long before, int limit);

    /// Restores an object to its content at a revision, except for its status. The write is an
    /// ordinary update with all checks, or a creation if the object has been deleted.
    CompletableFuture<Written> restore(
            ApiResource type, String namespace, String name, long revision, WriteOptions options);
}
