package io.althing.stacks.provider;

/// A provider reported errors, crashed, did not answer in time, or could not be found.
public final class ProviderException extends RuntimeException {
    /// Makes the exception.
    public ProviderException(String message) {
        super(message);
    }
}
