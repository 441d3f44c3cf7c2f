package io.althing.feature.coordination.service;

import io.althing.feature.coordination.state.CoordinationResponse;
import io.althing.feature.coordination.state.InvalidArgumentException;
import io.althing.platform.grpc.GrpcErrors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/// Errors of sessions, locks and counters: a status, a text with the next step, and a reason for programs.
final class CoordinationErrors {
    private CoordinationErrors() {}

    static StatusRuntimeException of(CoordinationResponse.Rejected rejected) {
        Status status = switch (rejected.reason()) {
            case SESSION_LOST, SEMAPHORE_NOT_FOUND -> Status.NOT_FOUND;
            case NOT_HELD, HOLD_MISMATCH, NO_UPGRADE, PERMITS_MISMATCH -> Status.FAILED_PRECONDITION;
            case TOO_MANY_WAITING, EXHAUSTED -> Status.RESOURCE_EXHAUSTED;
            case OUT_OF_RANGE -> Status.OUT_OF_RANGE;
        };
        return error(status, word(rejected.reason()), rejected.text());
    }

    /// The words are part of the API, see docs/coordination.md.
    private static String word(CoordinationResponse.Reason reason) {
        return switch (reason) {
            case SESSION_LOST -> "SESSION_LOST";
            case NOT_HELD -> "NOT_HELD";
            case HOLD_MISMATCH -> "NOT_HELD_SO";
            case NO_UPGRADE -> "NO_UPGRADE";
            case SEMAPHORE_NOT_FOUND -> "NO_SEMAPHORE";
            case PERMITS_MISMATCH -> "OTHER_PERMITS";
            case TOO_MANY_WAITING -> "TOO_MANY_WAITING";
            case OUT_OF_RANGE -> "OUT_OF_RANGE";
            case EXHAUSTED -> "EXHAUSTED";
        };
    }

    static StatusRuntimeException of(InvalidArgumentException exception) {
        return error(Status.INVALID_ARGUMENT, "INVALID", String.valueOf(exception.getMessage()));
    }

    static StatusRuntimeException sessionLost(long session) {
        return error(
                Status.NOT_FOUND,
                word(CoordinationResponse.Reason.SESSION_LOST),
                "session " + Long.toHexString(session) + " has expired or was closed: open another one");
    }

    static StatusRuntimeException cancelled() {
        return error(
                Status.ABORTED,
                "CANCELLED",
                "the request is not waiting any more: it was cancelled, or its claimant made another request");
    }

    private static StatusRuntimeException error(Status status, String reason, String text) {
        return GrpcErrors.withReason(status.withDescription(text), reason);
    }
}
