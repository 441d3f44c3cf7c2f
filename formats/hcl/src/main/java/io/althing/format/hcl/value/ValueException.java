package io.althing.format.hcl.value;

/// Thrown if a value is invalid for the way it is used, for example because it has the wrong type.
/// The evaluator catches it and adds the file and line.
public final class ValueException extends RuntimeException {
    /// Creates the exception. The message must not quote a value that could be sensitive.
    public ValueException(String message) {
        super(message, null, false, false);
    }
}
