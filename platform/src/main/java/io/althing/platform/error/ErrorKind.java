package io.althing.platform.error;

/// The category of a [RequestException], from which a protocol chooses its own error code. The
/// names and their meanings are those of gRPC's status codes.
public enum ErrorKind {
    CANCELLED(499),
    UNKNOWN(500),
    INVALID_ARGUMENT(400),
    DEADLINE_EXCEEDED(504),
    NOT_FOUND(404),
    ALREADY_EXISTS(409),
    PERMISSION_DENIED(403),
    RESOURCE_EXHAUSTED(429),
    FAILED_PRECONDITION(400),
    ABORTED(409),
    OUT_OF_RANGE(400),
    UNIMPLEMENTED(501),
    INTERNAL(500),
    UNAVAILABLE(503),
    DATA_LOSS(500),
    UNAUTHENTICATED(401);

    private final int httpStatus;

    ErrorKind(int httpStatus) {
        this.httpStatus = httpStatus;
    }

    /// Returns the status code for HTTP APIs that have no rule of their own.
    public int httpStatus() {
        return httpStatus;
    }

    /// Creates an error of this kind. The message says what is wrong, and what to do next.
    public RequestException because(String message) {
        return new RequestException(this, message);
    }
}
