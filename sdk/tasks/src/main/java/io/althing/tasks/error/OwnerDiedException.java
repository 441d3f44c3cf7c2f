package io.althing.tasks.error;

import io.ray.api.exception.UnreconstructableException;

/// The process that created an object is gone, and the object with it.
public final class OwnerDiedException extends UnreconstructableException {
    public OwnerDiedException(String message) {
        super(message);
    }
}
