package io.althing.platform.state;

/// Reports a broken invariant when a state machine checks its tables.
public final class StateInvariant {
    private StateInvariant() {}

    public static void require(boolean holds, String invariant) {
        if (!holds) {
            throw new IllegalStateException("does not hold: " + invariant);
        }
    }
}
