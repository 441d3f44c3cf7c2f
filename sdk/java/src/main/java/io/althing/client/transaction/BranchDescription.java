package io.althing.client.transaction;

import io.althing.api.mapping.Mapping;
import io.althing.api.v1.BranchTimes;
import io.althing.client.kv.Bytes;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A branch of a transaction with its current status.
///
/// @param after the names of the saga steps that must complete before this one
/// @param tried the outcome that the application has reported for the `try` of a TCC or XA branch
/// @param result the result of the forward call; empty if there is none
/// @param failures the number of consecutive failed calls
/// @param due the time of the next call; null if no call is pending
/// @param answer the participant's last reply, as text for operators
/// @param isStuck whether the calls keep failing
/// @param locks up to 100 rows that no other transaction may change; only used by Seata clients
/// @param isShortened whether input, result and locks are omitted, because they exceed 2 MiB for
///     all branches together
/// @param times the times of the branch's events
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
        Times times) {
    private static final Mapping<BranchTimes, Times> TIMES = Mapping.of(BranchTimes.class, Times.class)
            .nullable("tried", "forward", "forwardEnded", "backward", "backwardEnded");
    private static final String PREFIX = "BRANCH_";

    public BranchDescription {
        after = List.copyOf(after);
        locks = List.copyOf(locks);
    }

    /// The state of a branch.
    public enum State {
        /// Its forward call has not succeeded yet.
        PENDING,
        DONE,
        /// The participant has rejected this saga step. The step is still compensated, because an
        /// earlier call may have taken effect without a response.
        REFUSED,
        /// Its backward call has succeeded.
        UNDONE,
        /// The branch was skipped, because it had no call to make.
        SKIPPED,
        /// An operator has finished it by hand.
        RESOLVED
    }

    /// The times at which the cluster recorded the events of a branch. A time is null if its event
    /// has not happened.
    ///
    /// @param tried when the application first reported the outcome of `try`
    /// @param forward when the first forward call became due
    /// @param forwardEnded when the forward calls ended, after all retries
    public record Times(
            Instant added,
            @Nullable Instant tried,
            @Nullable Instant forward,
            @Nullable Instant forwardEnded,
            @Nullable Instant backward,
            @Nullable Instant backwardEnded) {}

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
                TIMES.apply(wire.getTimes()));
    }
}
