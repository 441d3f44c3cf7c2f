package io.althing.feature.kubernetes.cel;

/// An expression is not valid, or has no value for its input.
public final class CelException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    CelException(String message) {
        super(message, null, false, false);
    }
}
