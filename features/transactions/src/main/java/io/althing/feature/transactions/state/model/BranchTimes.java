package io.althing.feature.transactions.state.model;

/// The times at which the log recorded the events of a branch, in milliseconds since 1970, or 0 for
/// an event that has not happened. They are only for display: no decision depends on them.
///
/// @param triedMillis when the application first reported the outcome of its try
/// @param forwardMillis when the first forward call became due
/// @param forwardEndedMillis when the forward calls ended
public record BranchTimes(
        long addedMillis,
        long triedMillis,
        long forwardMillis,
        long forwardEndedMillis,
        long backwardMillis,
        long backwardEndedMillis) {
    public static BranchTimes added(long nowMillis) {
        return new BranchTimes(nowMillis, 0, 0, 0, 0, 0);
    }

    /// Returns these times updated for the branch's current state. Each event that has newly
    /// happened gets `nowMillis`.
    public BranchTimes at(long nowMillis, boolean isTried, boolean isForwardDue, boolean isBackwardDue) {
        return new BranchTimes(
                addedMillis,
                first(triedMillis, isTried, nowMillis),
                first(forwardMillis, isForwardDue, nowMillis),
                isForwardDue ? 0 : first(forwardEndedMillis, forwardMillis != 0, nowMillis),
                first(backwardMillis, isBackwardDue, nowMillis),
                isBackwardDue ? 0 : first(backwardEndedMillis, backwardMillis != 0, nowMillis));
    }

    private static long first(long knownMillis, boolean hasHappened, long nowMillis) {
        return knownMillis == 0 && hasHappened ? nowMillis : knownMillis;
    }
}
