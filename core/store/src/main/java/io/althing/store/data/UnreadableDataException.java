package io.althing.store.data;

/// Thrown if stored bytes or a command in the log are damaged, or were written by a newer version
/// of the program. Other members may be able to read the same data. So a member that gets this
/// exception while it applies the log stops, instead of refusing the command.
public final class UnreadableDataException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    public UnreadableDataException(String message) {
        super(message);
    }
}
