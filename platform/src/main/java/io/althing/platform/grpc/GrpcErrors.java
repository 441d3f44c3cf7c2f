package io.althing.platform.grpc;

import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Objects;

/// Translates a [RequestException] into the status and the trailers of a gRPC call.
public final class GrpcErrors {
    private static final Metadata.Key<String> NOT_EXECUTED =
            Metadata.Key.of("althing-not-executed", Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> REASON =
            Metadata.Key.of("althing-reason", Metadata.ASCII_STRING_MARSHALLER);

    private GrpcErrors() {}

    public static Status status(RequestException error) {
        return Status.Code.valueOf(error.kind().name()).toStatus().withDescription(error.getMessage());
    }

    /// Returns the number of an error's status code, for an error that is sent inside a response.
    public static int code(RequestException error) {
        return status(error).getCode().value();
    }

    /// Returns whether a status is the error for a call without a login.
    public static boolean isMissingLogin(Status status) {
        return Objects.equals(status.getDescription(), RequestErrors.emptyUser().getMessage());
    }

    static Metadata trailers(RequestException error) {
        Metadata trailers = new Metadata();
        if (!error.reason().isEmpty()) {
            trailers.put(REASON, error.reason());
        }
        if (error.isNotExecuted()) {
            trailers.put(NOT_EXECUTED, "true");
        }
        return trailers;
    }

    /// Returns the [RequestException#reason] of an error that a client has received.
    public static String reason(StatusRuntimeException error) {
        Metadata trailers = error.getTrailers();
        String reason = trailers == null ? null : trailers.get(REASON);
        return reason == null ? "" : reason;
    }
}
