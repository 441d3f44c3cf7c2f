package io.althing.client.error;

/// No id was made, because the worker number was lost or none is free.
public final class WorkerNumberException extends AlthingException {
    private static final long serialVersionUID = 1;

    public WorkerNumberException(String message) {
        super(message, null);
    }
}
