package io.althing.feature.coordination.state;

/// The request is invalid in any state. The message is for the client: what is wrong, and what to
/// do.
public final class InvalidArgumentException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private InvalidArgumentException(String message) {
        super(message);
    }

    public static InvalidArgumentException because(String message) {
        return new InvalidArgumentException(message);
    }

    static void unless(boolean holds, String message) {
        if (!holds) {
            throw new InvalidArgumentException(message);
        }
    }
}
