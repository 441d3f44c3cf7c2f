package io.althing.platform.program;

/// A client's program is not valid, or needs too much. The message is a sentence for that client.
public final class ProgramException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    public ProgramException(String message) {
        super(message);
    }
}
