package io.althing.client.error;

import org.jspecify.annotations.Nullable;

/// A fencing token was rejected, because a later holder has taken over since it was issued. The
/// protected work was not done.
public final class StaleTokenException extends AlthingException {
    private static final long serialVersionUID = 1;

    public StaleTokenException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
