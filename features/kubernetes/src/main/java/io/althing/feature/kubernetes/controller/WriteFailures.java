package io.althing.feature.kubernetes.controller;

import io.althing.feature.kubernetes.object.ApiStatusException;
import java.util.concurrent.CompletionException;

/// Tells apart why a write of a controller has failed.
public final class WriteFailures {
    private WriteFailures() {}

    /// Returns the code of HTTP, or 0 if the failure is not one of the API.
    public static int code(Throwable failure) {
        return cause(failure) instanceof ApiStatusException status ? status.code() : 0;
    }

    /// Returns whether another writer was faster, which the cache will show.
    public static boolean isRace(Throwable failure) {
        return code(failure) == 404 || code(failure) == 409;
    }

    /// Returns whether a rule or a webhook has refused the write, which its user should learn.
    public static boolean isRefusal(Throwable failure) {
        return code(failure) >= 400 && code(failure) <= 500 && !isRace(failure);
    }

    public static String message(Throwable failure) {
        return String.valueOf(cause(failure).getMessage());
    }

    static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null
                ? cause(failure.getCause())
                : failure;
    }
}
