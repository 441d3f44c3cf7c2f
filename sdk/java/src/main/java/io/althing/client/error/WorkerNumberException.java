package io.althing.client.error;

/// An id could not be generated, because the generator's worker number was lost or no worker number
/// is free.
public final class WorkerNumberException extends AlthingException {
    private static final long serialVersionUID = 1;

    public WorkerNumberException(String message) {
        super(message, null);
    }
}
