package io.althing.client.error;

/// No id was made, because the clock shows a time that could lead to a duplicate id or that the
/// layout cannot represent.
public final class ClockException extends AlthingException {
    private static final long serialVersionUID = 1;

    public ClockException(String message) {
        super(message, null);
    }
}
