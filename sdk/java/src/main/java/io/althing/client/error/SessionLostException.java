package io.althing.client.error;

import org.jspecify.annotations.Nullable;

/// The session has ended, and everything that was held in it is released. The request had no
/// effect.
public final class SessionLostException extends AlthingException {
    private static final long serialVersionUID = 1;

    public SessionLostException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
