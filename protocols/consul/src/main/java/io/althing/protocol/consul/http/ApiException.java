package io.althing.protocol.consul.http;

/// Signals that a request has failed. The client receives the HTTP status and the message, which is
/// plain text as Consul's clients expect.
public final class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;

    public ApiException(int status, String text) {
        super(text, null, false, false);
        this.status = status;
    }

    public static ApiException badRequest(String text) {
        return new ApiException(400, text);
    }

    public static ApiException permissionDenied() {
        return new ApiException(403, "Permission denied");
    }

    public static ApiException notFound(String text) {
        return new ApiException(404, text);
    }

    public int status() {
        return status;
    }

    public String text() {
        return String.valueOf(getMessage());
    }

    /// Returns the error for an overloaded member. The request had no effect, and can succeed
    /// later.
    public static ApiException overloaded() {
        return new ApiException(429, "too many requests are waiting: try again later");
    }
}
