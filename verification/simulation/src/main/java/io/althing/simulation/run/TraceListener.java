package io.althing.simulation.run;

/// Receives the events of a run.
public interface TraceListener {
    /// The source of an event.
    enum TraceKind {
        /// Injected faults: crashes, partitions, pauses.
        FAULT,
        /// A change of a member's state: it starts, stops, becomes the leader or follows a leader.
        MEMBER,
        /// Requests and responses of clients.
        CLIENT,
        /// One message from member to member.
        MESSAGE
    }

    /// Ignores all events.
    TraceListener NONE = new TraceListener() {
        @Override
        public void onEvent(long atNanos, TraceKind traceKind, String who, String what) {}

        @Override
        public boolean isEnabled() {
            return false;
        }
    };

    void onEvent(long atNanos, TraceKind traceKind, String who, String what);

    /// Returns whether this listener uses the events. If it does not, callers skip formatting
    /// detailed events.
    default boolean isEnabled() {
        return true;
    }
}
