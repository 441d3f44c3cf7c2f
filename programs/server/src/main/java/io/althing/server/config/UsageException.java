package io.althing.server.config;

/// Invalid arguments or settings. The message has a line for each, with what to do.
public final class UsageException extends Exception {
    private static final long serialVersionUID = 1L;

    public UsageException(String message) {
        super(message);
    }
}
