package io.althing.client.error;

import org.jspecify.annotations.Nullable;

/// The connection failed or the time ran out while a write was in progress. It may have had an
/// effect, or may still have one. It was not repeated, because that could apply it twice.
///
/// Read the data back, or make the write conditional on what was read before, so that repeating it
/// is harmless.
public final class UnknownOutcomeException extends AlthingException {
    private static final long serialVersionUID = 1;

    public UnknownOutcomeException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
