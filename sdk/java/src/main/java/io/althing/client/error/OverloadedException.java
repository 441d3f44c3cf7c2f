package io.althing.client.error;

import org.jspecify.annotations.Nullable;

/// A member or the cluster has reached a limit. The request had no effect; it is safe to repeat it
/// later.
public final class OverloadedException extends AlthingException {
    private static final long serialVersionUID = 1;

    public OverloadedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
