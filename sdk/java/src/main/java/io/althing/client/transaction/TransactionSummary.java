package io.althing.client.transaction;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A transaction without its branches.
///
/// @param user who began it; empty if authentication was off
/// @param deadline when it is rolled back, or its sender is asked; null for none
/// @param ended null until it is over. It is deleted some time later, by default after 24 hours
/// @param reason why it was rolled back, or finished by hand; empty if there is none
/// @param branches number of branches
/// @param stuck number of branches whose calls keep failing
/// @param check who is asked whether the sender of a prepared message has committed; null for none
/// @param checks how often the sender was asked
public record TransactionSummary(
        String id,
        TransactionKind kind,
        State state,
        String application,
        String user,
        Instant began,
        @Nullable Instant deadline,
        @Nullable Instant ended,
        String reason,
        int branches,
        int stuck,
        RetryPolicy retryPolicy,
        @Nullable Target check,
        int checks) {
    /// Where a transaction is.
    public enum State {
        /// There is no decision yet.
        ACTIVE,
        /// The cluster makes the forward calls. A saga can still be rolled back.
        COMMITTING,
        /// The cluster makes the backward calls.
        ROLLING_BACK,
        COMMITTED,
        ROLLED_BACK;

        public boolean isOver() {
            return this == COMMITTED || this == ROLLED_BACK;
        }
    }

    static TransactionSummary of(io.althing.api.v1.TransactionSummary wire) {
        return new TransactionSummary(
                wire.getId(),
                TransactionKind.of(wire.getKind()),
                State.valueOf(wire.getState().name()),
                wire.getApplication(),
                wire.getUser(),
                Instant.ofEpochMilli(wire.getBeganMillis()),
                instant(wire.getDeadlineMillis()),
                instant(wire.getEndedMillis()),
                wire.getReason(),
                wire.getBranches(),
                wire.getStuck(),
                RetryPolicy.of(wire.getRetry()),
                wire.hasCheck() ? Target.of(wire.getCheck()) : null,
                wire.getChecks());
    }

    /// @param millis 0 for none
    static @Nullable Instant instant(long millis) {
        return millis == 0 ? null : Instant.ofEpochMilli(millis);
    }
}
