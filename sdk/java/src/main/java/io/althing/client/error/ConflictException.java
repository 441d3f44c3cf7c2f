package io.althing.client.error;

import org.jspecify.annotations.Nullable;

/// Every attempt of a transaction over keys ended in a conflict or a deadlock. The transaction had
/// no effect.
public final class ConflictException extends AlthingException {
    private static final long serialVersionUID = 1;

    public ConflictException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
