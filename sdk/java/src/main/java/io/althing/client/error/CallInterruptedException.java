package io.althing.client.error;

import org.jspecify.annotations.Nullable;

/// The thread was interrupted while it waited for a response. Its interrupt flag remains set. The
/// request may still be running, so a write may take effect.
public final class CallInterruptedException extends AlthingException {
    private static final long serialVersionUID = 1;

    public CallInterruptedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
