package io.althing.feature.stacks.state;

import io.althing.platform.state.Refusal;

/// The reasons why a request is rejected because of the current condition of a stack.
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
