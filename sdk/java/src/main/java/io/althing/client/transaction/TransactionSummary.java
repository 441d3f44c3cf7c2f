package io.althing.client.transaction;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The status of a transaction, without the details of its branches.
///
/// @param user the user who began the transaction; empty if authentication was disabled
/// @param deadline when the transaction is rolled back, or a message's sender is asked for the
///     outcome; null for none
/// @param ended when the transaction ended; null while it runs. By default it is deleted 24 hours
///     later.
/// @param reason why it was rolled back or finished by hand; otherwise empty
/// @param branches the number of branches
/// @param stuck the number of branches whose calls keep failing
/// @param check the target that is asked whether a prepared message's sender has committed; null
///     for none
/// @param checks how many times that target was asked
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
    /// The state of a transaction.
    public enum State {
        /// There is no decision yet.
        ACTIVE,
        /// The cluster is running the saga's steps, confirming the branches or delivering the
        /// message. A saga can still be rolled back.
        COMMITTING,
        /// The cluster is compensating or cancelling the branches.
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

    /// Converts epoch milliseconds to an instant, and 0 to null.
    static @Nullable Instant instant(long millis) {
        return millis == 0 ? null : Instant.ofEpochMilli(millis);
    }
}
