package io.althing.feature.keys.state;

import io.althing.platform.state.Refusal;

/// Why a request of a transaction over keys was refused.

public enum KeysReason implements Refusal.Reason {
    CONFLICT(Refusal.Kind.ABORTED),
    DEADLOCK(Refusal.Kind.ABORTED),
    TIMED_OUT(Refusal.Kind.FAILED_PRECONDITION),
    ENDED(Refusal.Kind.FAILED_PRECONDITION),
    SNAPSHOT_COLLECTED(Refusal.Kind.OUT_OF_RANGE),
    STALE_MAP(Refusal.Kind.FAILED_PRECONDITION),
    NO_MAP(Refusal.Kind.FAILED_PRECONDITION);

    private final Refusal.Kind kind;

    KeysReason(Refusal.Kind kind) {
        this.kind = kind;
    }

    @Override
    public Refusal.Kind kind() {
        return kind;
    }
}
