package io.althing.node;

/// The result of a request.
public sealed interface Outcome<T> {
    record Answered<T>(T value) implements Outcome<T> {}

    /// The request could not be answered.
    ///
    /// @param isDefinite set if the request certainly had and will have no effect
    record Unavailable<T>(Reason reason, boolean isDefinite) implements Outcome<T> {}

    enum Reason {
        NO_LEADER,
        LEADER_CHANGED,
        TIMED_OUT,
        /// Too many requests are waiting.
        OVERLOADED,
        /// The request does not fit into a log entry.
        TOO_LARGE,
        STOPPED,
        /// Too few future voters have ever started.
        NOT_ENOUGH_STARTED,
        /// Too few future voters are reachable.
        UNHEALTHY,
        NOT_A_LEARNER,
        /// It has not caught up with the leader.
        LEARNER_NOT_READY
    }
}
