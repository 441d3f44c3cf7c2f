package io.althing.client.error;

import org.jspecify.annotations.Nullable;

/// The cluster's data has reached its quota: delete keys or raise the quota. The request had no
/// effect.
public final class QuotaExceededException extends AlthingException {
    private static final long serialVersionUID = 1;

    public QuotaExceededException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
