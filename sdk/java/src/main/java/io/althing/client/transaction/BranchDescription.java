package io.althing.client.transaction;

import io.althing.client.kv.Bytes;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A branch with what has happened to it.
///
/// @param after names of the steps of a saga that must be done before this one
/// @param tried what the application has reported of the try of a TCC or XA branch
/// @param result of its forward call; empty if it has none
/// @param failures failed calls in a row
/// @param due when it is called next; null if there is no call to make
/// @param answer what the participant said last, for people
/// @param isStuck whether its calls keep failing
/// @param locks rows that no other transaction may change; only for clients of Seata, at most 100
/// @param isShortened whether input, result and locks are left out, because those of all branches
///     together have more than 2 MiB
/// @param times null if the branch was added before the cluster had feature level 3
public record BranchDescription(
        Branch branch,
        List<String> after,
        State state,
        Call.Tried tried,
        Bytes result,
        int failures,
        @Nullable Instant due,
        String answer,
        boolean isStuck,
        List<String> locks,
        boolean isShortened,
        @Nullable Times times) {
    private static final String PREFIX = "BRANCH_";

    public BranchDescription {
        after = List.copyOf(after);
        locks = List.copyOf(locks);
    }

    /// Where a branch is.
    public enum State {
        /// Its forward call has not succeeded yet.
        PENDING,
        DONE,
        /// The participant has refused the step of a saga. It is undone, too: an earlier call may
        /// have taken effect without a response.
        REFUSED,
        /// Its backward call has succeeded.
        UNDONE,
        /// There was nothing to call.
        SKIPPED,
        /// An operator has finished it by hand.
        RESOLVED
    }

    /// When the cluster recorded what has happened to a branch; null for what has not happened.
    ///
    /// @param tried when the application first reported the outcome of its try
    /// @param forward when the first forward call became due
    /// @param forwardEnded when no forward call was left, after all repetitions
    public record Times(
            Instant added,
            @Nullable Instant tried,
            @Nullable Instant forward,
            @Nullable Instant forwardEnded,
            @Nullable Instant backward,
            @Nullable Instant backwardEnded) {
        static Times of(io.althing.api.v1.BranchTimes wire) {
            return new Times(
                    Instant.ofEpochMilli(wire.getAddedMillis()),
                    TransactionSummary.instant(wire.getTriedMillis()),
                    TransactionSummary.instant(wire.getForwardMillis()),
                    TransactionSummary.instant(wire.getForwardEndedMillis()),
                    TransactionSummary.instant(wire.getBackwardMillis()),
                    TransactionSummary.instant(wire.getBackwardEndedMillis()));
        }
    }

    static BranchDescription of(io.althing.api.v1.BranchDescription wire) {
        return new BranchDescription(
                Branch.of(wire.getSpec()),
                wire.getSpec().getAfterList(),
                State.valueOf(wire.getState().name().substring(PREFIX.length())),
                Call.tried(wire.getTried()),
                Bytes.of(wire.getResult()),
                wire.getFailures(),
                TransactionSummary.instant(wire.getDueMillis()),
                wire.getAnswer(),
                wire.getStuck(),
                wire.getLocksList(),
                wire.getShortened(),
                wire.hasTimes() ? Times.of(wire.getTimes()) : null);
    }
}
