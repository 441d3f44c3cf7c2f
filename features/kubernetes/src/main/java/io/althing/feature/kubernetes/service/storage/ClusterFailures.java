package io.althing.feature.kubernetes.service.storage;

import io.althing.api.mapping.StageFailures;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.scope.WorkCancelledException;
import io.althing.platform.state.RefusalException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;

/// Converts failures of the cluster, such as a missing leader or overload, to Kubernetes errors.
public final class ClusterFailures {
    private ClusterFailures() {}

    public static boolean hasCode(Throwable failure, int code) {
        return StageFailures.cause(failure) instanceof ApiStatusException status && status.code() == code;
    }

    public static ApiStatusException unknownResource() {
        return new ApiStatusException(404, "NotFound", "the server could not find the requested resource");
    }

    public static ApiStatusException unavailable(String message) {
        return new ApiStatusException(503, "ServiceUnavailable", message);
    }

    /// Converts any failure to the error that a client receives. An unexpected exception is also
    /// logged.
    public static ApiStatusException of(Throwable failure) {
        if (StageFailures.cause(failure) instanceof ApiStatusException known) {
            return known;
        }
        RequestException error = StageFailures.cause(failure) instanceof RejectedExecutionException
                ? RequestErrors.serverStopped()
                : RequestErrors.of(failure);
        String text = RequestErrors.plainText(error).replaceFirst("^althing: ", "");
        if (error instanceof WorkCancelledException) {
            return cancelled(error.kind(), text);
        }
        if (RequestErrors.isOverloaded(error)) {
            return new ApiStatusException(429, "TooManyRequests", text).retryAfter(1);
        }
        return switch (error.kind()) {
            // Clients retry every request that gets a Retry-After, so set it only if the request had no effect.
            case UNAVAILABLE ->
                error.isNotExecuted() && !RequestErrors.isNotPrimary(error)
                        ? unavailable(text).retryAfter(1)
                        : unavailable(text);
            case FAILED_PRECONDITION -> unavailable(text);
            case RESOURCE_EXHAUSTED -> new ApiStatusException(403, "Forbidden", "exceeded quota: " + text);
            case PERMISSION_DENIED -> new ApiStatusException(403, "Forbidden", text);
            case UNAUTHENTICATED -> new ApiStatusException(401, "Unauthorized", text);
            case INVALID_ARGUMENT -> ApiStatusException.badRequest(text);
            case OUT_OF_RANGE -> ApiStatusException.expired(text);
            default -> ApiStatusException.internal(text);
        };
    }

    /// The error has no `Retry-After`, because a write of the request may have taken effect.
    private static ApiStatusException cancelled(ErrorKind kind, String text) {
        return switch (kind) {
            case INVALID_ARGUMENT -> new ApiStatusException(413, "RequestEntityTooLarge", text);
            case RESOURCE_EXHAUSTED -> new ApiStatusException(429, "TooManyRequests", text);
            case DEADLINE_EXCEEDED -> new ApiStatusException(504, "Timeout", text);
            default -> unavailable(text);
        };
    }

    /// Returns a future whose failure is converted with [#of]. For a controller, an unexpected
    /// exception is passed on unchanged, because the controller reports it itself.
    public static <T> CompletableFuture<T> translated(StoreLink link, CompletableFuture<T> result) {
        return result.exceptionallyCompose(failure -> {
            Throwable cause = StageFailures.cause(failure);
            boolean isExpected = cause instanceof RequestException || cause instanceof RefusalException;
            return CompletableFuture.failedFuture(isExpected || link.isClient() ? of(cause) : cause);
        });
    }
}
