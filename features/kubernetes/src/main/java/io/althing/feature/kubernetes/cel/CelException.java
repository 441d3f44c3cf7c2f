package io.althing.feature.kubernetes.cel;

/// Thrown if a CEL expression is invalid, or if its evaluation fails for the given input.
public final class CelException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    CelException(String message) {
        super(message, null, false, false);
    }
}
