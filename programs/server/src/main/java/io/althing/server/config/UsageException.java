package io.althing.server.config;

/// Thrown if arguments or settings are invalid. The message has one line for each error and says
/// what to do.
public final class UsageException extends Exception {
    private static final long serialVersionUID = 1L;

    public UsageException(String message) {
        super(message);
    }
}
