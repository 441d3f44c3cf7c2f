package io.althing.feature.coordination.state;

import io.althing.platform.state.Refusal;

/// Why a request is refused. The names are part of the API: see docs/use/coordination.md.
public enum CoordinationReason implements Refusal.Reason {
    /// The request is invalid in any state.
    INVALID(Refusal.Kind.INVALID_ARGUMENT),
    /// The session has expired or was closed, with all that it held.
    SESSION_LOST(Refusal.Kind.NOT_FOUND),
    NOT_HELD(Refusal.Kind.FAILED_PRECONDITION),
    /// The resource is held in another mode, or with fewer units than are to be released.
    NOT_HELD_SO(Refusal.Kind.FAILED_PRECONDITION),
    /// The owner holds the lock shared and cannot acquire it exclusively: two such owners would wait
    /// for each other.
    NO_UPGRADE(Refusal.Kind.FAILED_PRECONDITION),
    NO_SEMAPHORE(Refusal.Kind.NOT_FOUND),
    /// The semaphore has another number of permits, or fewer than requested.
    OTHER_PERMITS(Refusal.Kind.FAILED_PRECONDITION),
    TOO_MANY_WAITING(Refusal.Kind.RESOURCE_EXHAUSTED),
    /// The session holds or waits for too many resources.
    SESSION_FULL(Refusal.Kind.RESOURCE_EXHAUSTED),
    /// The value of a counter would exceed 64 bits.
    OUT_OF_RANGE(Refusal.Kind.OUT_OF_RANGE),
    /// All worker numbers are in use.
    EXHAUSTED(Refusal.Kind.RESOURCE_EXHAUSTED),
    /// The request waited without a time limit, and was cancelled.
    CANCELLED(Refusal.Kind.ABORTED);

    private final Refusal.Kind kind;

    CoordinationReason(Refusal.Kind kind) {
        this.kind = kind;
    }

    @Override
    public Refusal.Kind kind() {
        return kind;
    }

    /// Refuses a request as [#INVALID] unless a condition holds.
    public static void require(boolean isValid, String message) {
        if (!isValid) {
            throw INVALID.because(message);
        }
    }
}
