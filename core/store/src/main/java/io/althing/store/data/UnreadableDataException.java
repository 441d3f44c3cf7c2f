package io.althing.store.data;

/// Stored bytes or a command of the log are damaged, or were written by a build that knows more than
/// this one. Other members may be able to read them, so a member that meets this while it applies the
/// log stops instead of refusing the command.
public final class UnreadableDataException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    public UnreadableDataException(String message) {
        super(message);
    }
}
