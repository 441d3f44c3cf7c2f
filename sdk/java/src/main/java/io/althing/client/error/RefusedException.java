package io.althing.client.error;

import org.jspecify.annotations.Nullable;

/// The cluster's state does not allow the request, for example because a lease id is already in
/// use. It had no effect.
public final class RefusedException extends AlthingException {
    private static final long serialVersionUID = 1;

    private final @Nullable String reason;

    public RefusedException(String message, @Nullable Throwable cause) {
        this(message, cause, null);
    }

    public RefusedException(String message, @Nullable Throwable cause, @Nullable String reason) {
        super(message, cause);
        this.reason = reason;
    }

    /// Returns the cluster's code for the reason, such as `NO_UPGRADE`, or null if it has none.
    /// docs/use/coordination.md lists the codes.
    public @Nullable String reason() {
        return reason;
    }
}
