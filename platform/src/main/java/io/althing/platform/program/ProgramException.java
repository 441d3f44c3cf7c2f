package io.althing.platform.program;

/// Thrown if a program from a client, such as a regular expression, is invalid or exceeds a limit.
/// The message is sent to that client.
public final class ProgramException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    public ProgramException(String message) {
        super(message);
    }
}
