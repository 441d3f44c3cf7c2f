package io.althing.store.module;

/// The priority of a command on its way into the log; the most urgent class comes first. The class
/// is not stored, and does not change what the command does.
public enum WorkClass {
    /// Leases, sessions, locks, elections and membership: small commands that other clients wait for.
    LIVENESS,
    ORDINARY,
    /// Messages, large values and imports, of which only a few are in flight at a time.
    BULK;

    /// Returns the less urgent one of the two classes.
    public WorkClass atMost(WorkClass other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
