package io.althing.client.error;

import org.jspecify.annotations.Nullable;

/// The resource to release or change is not held: it was released before, or its hold limit has
/// expired.
public final class NotHeldException extends AlthingException {
    private static final long serialVersionUID = 1;

    public NotHeldException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
