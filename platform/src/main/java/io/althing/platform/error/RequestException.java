package io.althing.platform.error;

import org.jspecify.annotations.Nullable;

/// The error with which a request fails, in every feature and protocol. [RequestErrors] creates the
/// common ones, and converts other exceptions. A protocol may extend this class to add its own
/// error code.
///
/// The exception is an expected result, so it has no stack trace. It has no cause either, because
/// gRPC would send the status of a cause in place of this error.
public class RequestException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorKind kind;
    private final String reason;
    private final boolean isNotExecuted;
    private final @Nullable Throwable defect;

    /// @param message the text for people: what is wrong, and what to do next
    public RequestException(ErrorKind kind, String message) {
        this(kind, message, "", false, null);
    }

    RequestException(ErrorKind kind, String message, String reason, boolean isNotExecuted, @Nullable Throwable defect) {
        super(message, null, false, false);
        this.kind = kind;
        this.reason = reason;
        this.isNotExecuted = isNotExecuted;
        this.defect = defect;
    }

    public final ErrorKind kind() {
        return kind;
    }

    @Override
    public final String getMessage() {
        return String.valueOf(super.getMessage());
    }

    /// Returns the name by which programs recognize the error, such as `NO_SUCH_TOPIC`. It is empty if
    /// the error has no such name.
    public final String reason() {
        return reason;
    }

    /// Returns whether the cluster was unavailable and certainly did not execute the request. A client
    /// can then repeat the request at another member without executing it twice.
    public final boolean isNotExecuted() {
        return isNotExecuted;
    }

    /// Returns the unexpected exception that this error reports, or null for an expected error.
    public final @Nullable Throwable defect() {
        return defect;
    }

    @Override
    public final String toString() {
        return kind + ": " + getMessage();
    }
}
