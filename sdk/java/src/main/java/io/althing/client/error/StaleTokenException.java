package io.althing.client.error;

import org.jspecify.annotations.Nullable;

/// Another client has held the lock since. The protected work was not done.
public final class StaleTokenException extends AlthingException {
    private static final long serialVersionUID = 1;

    public StaleTokenException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
