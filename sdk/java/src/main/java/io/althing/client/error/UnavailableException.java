package io.althing.client.error;

import org.jspecify.annotations.Nullable;

/// No member could be reached in time. The request had no effect; it is safe to repeat it.
public final class UnavailableException extends AlthingException {
    private static final long serialVersionUID = 1;

    public UnavailableException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
