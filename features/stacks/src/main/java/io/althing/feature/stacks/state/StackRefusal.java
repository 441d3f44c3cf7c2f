package io.althing.feature.stacks.state;

import io.althing.platform.state.Refusal;

/// Why the state of a stack does not allow a request.
public enum StackRefusal implements Refusal.Reason {
    STATE_LOCKED,
    LOCK_LOST,
    LOCK_REQUIRED,
    APPLY_INTERRUPTED,
    OTHER_LINEAGE,
    OLD_SERIAL;

    @Override
    public Refusal.Kind kind() {
        return Refusal.Kind.FAILED_PRECONDITION;
    }
}
