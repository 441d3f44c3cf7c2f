package io.althing.feature.transactions.state.model;

/// When the log recorded what has happened to a branch, in milliseconds since 1970; 0 for what has not
/// happened. Only people read these times: no decision depends on them.
///
/// @param triedMillis when the application first reported the outcome of its try
/// @param forwardMillis when the first forward call became due
/// @param forwardEndedMillis when no forward call was left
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

    /// Returns the times of a branch that is in this state now.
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
