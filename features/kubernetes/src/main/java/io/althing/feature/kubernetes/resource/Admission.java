package io.althing.feature.kubernetes.resource;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// An admission check, which sees all writes and may consult other objects or other systems. To
/// reject a write, it fails its future with an [ApiStatusException]. A check may run several times
/// for one request.
public interface Admission {
    /// Returns the object with this check's changes. It runs after the defaults are set, and before
    /// validation.
    ///
    /// @param object the new object, or the stored object for a deletion. Do not modify it; return
    ///     a copy instead
    default CompletionStage<ObjectNode> mutate(ObjectWrite write, ObjectNode object) {
        return CompletableFuture.completedFuture(object);
    }

    /// Validates the final object, as it would be stored.
    default CompletionStage<?> validate(ObjectWrite write, ObjectNode object) {
        return CompletableFuture.completedFuture(object);
    }
}
