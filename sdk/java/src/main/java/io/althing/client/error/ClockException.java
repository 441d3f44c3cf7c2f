package io.althing.client.error;

/// An id could not be generated, because the clock shows a time that could cause a duplicate id or
/// that the id's layout cannot represent.
public final class ClockException extends AlthingException {
    private static final long serialVersionUID = 1;

    public ClockException(String message) {
        super(message, null);
    }
}
