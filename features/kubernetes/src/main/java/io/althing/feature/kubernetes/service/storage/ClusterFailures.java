package io.althing.feature.kubernetes.service.storage;

import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.state.RefusalException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;

/// Spells the failures of the cluster as Kubernetes does.
public final class ClusterFailures {
    private ClusterFailures() {}

    /// Returns the failure inside of a future's wrapper.
    public static Throwable causeOf(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    public static boolean hasCode(Throwable failure, int code) {
        return causeOf(failure) instanceof ApiStatusException status && status.code() == code;
    }

    public static ApiStatusException unknownResource() {
        return new ApiStatusException(404, "NotFound", "the server could not find the requested resource");
    }

    public static ApiStatusException unavailable(String message) {
        return new ApiStatusException(503, "ServiceUnavailable", message);
    }

    /// Returns the error for a client. A defect is logged.
    public static ApiStatusException of(Throwable failure) {
        if (causeOf(failure) instanceof ApiStatusException known) {
            return known;
        }
        RequestException error = causeOf(failure) instanceof RejectedExecutionException
                ? RequestErrors.serverStopped()
                : RequestErrors.of(failure);
        String text = RequestErrors.plainText(error).replaceFirst("^althing: ", "");
        if (RequestErrors.isOverloaded(error)) {
            return new ApiStatusException(429, "TooManyRequests", text).retryAfter(1);
        }
        return switch (error.kind()) {
            // Clients repeat any request that has a time for it, so only one without an effect gets one.
            case UNAVAILABLE -> error.isNotExecuted() ? unavailable(text).retryAfter(1) : unavailable(text);
            case FAILED_PRECONDITION -> unavailable(text);
            case RESOURCE_EXHAUSTED -> new ApiStatusException(403, "Forbidden", "exceeded quota: " + text);
            case PERMISSION_DENIED -> new ApiStatusException(403, "Forbidden", text);
            case UNAUTHENTICATED -> new ApiStatusException(401, "Unauthorized", text);
            case INVALID_ARGUMENT -> ApiStatusException.badRequest(text);
            case OUT_OF_RANGE -> ApiStatusException.expired(text);
            default -> ApiStatusException.internal(text);
        };
    }

    /// Returns a future that fails as [#of] says. A controller gets a defect as it is, and reports it itself.
    public static <T> CompletableFuture<T> spelled(StoreLink link, CompletableFuture<T> result) {
        return result.exceptionallyCompose(failure -> {
            Throwable cause = causeOf(failure);
            boolean isExpected = cause instanceof RequestException || cause instanceof RefusalException;
            return CompletableFuture.failedFuture(isExpected || link.isClient() ? of(cause) : cause);
        });
    }
}
