package io.althing.stacks.provider;

/// Thrown when a provider reports errors, crashes, times out, or cannot be found.
public final class ProviderException extends RuntimeException {
    /// Creates the exception with a message for users.
    public ProviderException(String message) {
        super(message);
    }
}
