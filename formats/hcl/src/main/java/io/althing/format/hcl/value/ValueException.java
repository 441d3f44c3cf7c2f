package io.althing.format.hcl.value;

/// A value does not fit its use. The evaluator adds the file and line.
public final class ValueException extends RuntimeException {
    /// Makes the exception. The message must not quote a value that could be sensitive.
    public ValueException(String message) {
        super(message, null, false, false);
    }
}
