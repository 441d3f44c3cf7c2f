package io.althing.feature.kubernetes.resource;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// A check of all writes that may need other objects or other systems. A future fails with an [ApiStatusException] to
/// refuse
/// the write. A check may run several times for one request.
public interface Admission {
    /// Returns the object with this check's changes. It runs after the defaults, and before the validation.
    ///
    /// @param object for a deletion the stored one; not to be changed
    default CompletionStage<ObjectNode> mutate(ObjectWrite write, ObjectNode object) {
        return CompletableFuture.completedFuture(object);
    }

    /// Judges the object as it would be stored.
    default CompletionStage<?> validate(ObjectWrite write, ObjectNode object) {
        return CompletableFuture.completedFuture(object);
    }
}
