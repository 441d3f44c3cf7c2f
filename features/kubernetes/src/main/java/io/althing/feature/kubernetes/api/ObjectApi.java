package io.althing.feature.kubernetes.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.resource.Resource;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The verbs of the API for one user. Any thread; no method blocks. A future fails with an [ApiStatusException],
/// possibly as
/// the cause of a `CompletionException`. Arguments and results are never changed. A namespace is empty for a kind
/// without namespaces, and in lists and watches for all namespaces.
public interface ObjectApi {
    enum PatchType {
        JSON,
        MERGE,
        STRATEGIC,
        APPLY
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
}
