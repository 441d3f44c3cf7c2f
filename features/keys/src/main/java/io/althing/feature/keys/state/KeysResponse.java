package io.althing.feature.keys.state;

import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The responses to a [KeysOperation].

public sealed interface KeysResponse extends ModuleResponse {
    record Done() implements KeysResponse {}

    record LockState(boolean isGranted) implements KeysResponse {}

    /// The request would have caused a deadlock, so its transaction was rolled back and has lost
    /// its locks.
    ///
    /// @param cycle the waiting transactions, starting with the requesting transaction. Each waits
    ///     for the next, and the last waits for the first
    record Deadlock(List<Edge> cycle) implements KeysResponse {}

    record Edge(TxId waiter, KeyName name) {}

    record Timestamp(long value) implements KeysResponse {}

    /// The outcome of a transaction.
    ///
    /// @param revision the revision of the commit, or its timestamp for sharded keys; 0 if it has
    ///     not committed
    record Ended(State state, long revision) implements KeysResponse {
        /// The possible outcomes. The names match those in keys.proto.
        public enum State {
            UNDECIDED,
            COMMITTED,
            ROLLED_BACK,
            FORGOTTEN
        }
    }

    /// The move, or the slice of a move, that the client is to carry out next.
    ///
    /// @param move the move; null if nothing is left to move
    record Moving(@Nullable RangeMove move) implements KeysResponse {}

    /// The commit was refused because of a conflict on a key.
    ///
    /// @param isLocked true if a pessimistic transaction holds the key; false if another write has
    ///     changed it
    record Conflict(KeyName name, boolean isLocked) implements KeysResponse {
        @Override
        public boolean isRefusal() {
            return true;
        }
    }

    /// The same commit was applied before. This counts as a refusal, so that the store skips the rest
    /// of its batch.
    ///
    /// @param revision the revision of the first attempt
    record Repeated(long revision) implements KeysResponse {
        @Override
        public boolean isRefusal() {
            return true;
        }
    }

    /// The request is blocked by the prewrite lock of another transaction.
    ///
    /// @param isRefusal true if the request had no effect; false if it took effect as far as it
    ///     could
    record Blocked(Bytes key, KeysTables.Prewritten lock, boolean isRefusal) implements KeysResponse {}
}
