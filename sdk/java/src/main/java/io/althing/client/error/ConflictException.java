package io.althing.client.error;

import org.jspecify.annotations.Nullable;

/// A transaction over keys had a conflict or a deadlock in each attempt. It had no effect.
public final class ConflictException extends AlthingException {
    private static final long serialVersionUID = 1;

    public ConflictException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
