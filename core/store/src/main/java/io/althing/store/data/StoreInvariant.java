package io.althing.store.data;

/// Checks invariants of the store. The checks also run in production, because a member must stop
/// rather than continue with a wrong state.
public final class StoreInvariant {
    private StoreInvariant() {}

    public static void check(boolean holds, String invariant) {
        if (!holds) {
            throw new Violation(invariant);
        }
    }

    /// An invariant of the store does not hold: its state cannot be trusted and the process must
    /// stop.
    public static final class Violation extends Error {
        private static final long serialVersionUID = 1L;

        public Violation(String invariant) {
            super("an invariant of the store does not hold: " + invariant);
        }
    }
}
