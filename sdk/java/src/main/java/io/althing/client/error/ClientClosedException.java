package io.althing.client.error;

import org.jspecify.annotations.Nullable;

/// The client was closed. A write that was running at that time has an unknown outcome.
public final class ClientClosedException extends AlthingException {
    private static final long serialVersionUID = 1;

    public ClientClosedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
