package io.althing.tasks.error;

import io.ray.api.exception.UnreconstructableException;

/// Thrown when an object is lost because its owner, the process that created it, has died or is
/// unreachable.
public final class OwnerDiedException extends UnreconstructableException {
    public OwnerDiedException(String message) {
        super(message);
    }
}
