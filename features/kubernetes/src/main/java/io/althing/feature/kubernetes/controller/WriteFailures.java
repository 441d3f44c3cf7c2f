package io.althing.feature.kubernetes.controller;

import io.althing.api.mapping.StageFailures;
import io.althing.feature.kubernetes.object.ApiStatusException;

/// Classifies the failures of a controller's writes.
public final class WriteFailures {
    private WriteFailures() {}

    /// Returns the HTTP status code of a failure, or 0 if it is not an [ApiStatusException].
    public static int code(Throwable failure) {
        return StageFailures.cause(failure) instanceof ApiStatusException status ? status.code() : 0;
    }

    /// Returns whether the write lost a race with another writer (status 404 or 409). The state
    /// will soon show the other write.
    public static boolean isRace(Throwable failure) {
        return code(failure) == 404 || code(failure) == 409;
    }

    /// Returns whether the write was rejected, for example by validation or by a webhook. Such a
    /// failure should be reported to the user.
    public static boolean isRefusal(Throwable failure) {
        return code(failure) >= 400 && code(failure) <= 500 && !isRace(failure);
    }

    public static String message(Throwable failure) {
        return String.valueOf(StageFailures.cause(failure).getMessage());
    }
}
