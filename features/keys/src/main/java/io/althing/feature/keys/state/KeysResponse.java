package io.althing.feature.keys.state;

import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The responses to a [KeysOperation].

public sealed interface KeysResponse extends ModuleResponse {
    record Done() implements KeysResponse {}

    record LockState(boolean isGranted) implements KeysResponse {}

    /// The transaction of the request has lost its locks.
    ///
    /// @param cycle begins with that transaction. Each waits for the next, and the last for the
    ///     first
    record Deadlock(List<Edge> cycle) implements KeysResponse {}

    record Edge(TxId waiter, KeyName name) {}

    record Timestamp(long value) implements KeysResponse {}

    /// The outcome of a transaction.
    ///
    /// @param revision of the commit, or its timestamp; else 0
    record Ended(State state, long revision) implements KeysResponse {
        /// As in keys.proto.
        public enum State {
            UNDECIDED,
            COMMITTED,
            ROLLED_BACK,
            FORGOTTEN
        }
    }

    /// @param move null if nothing is left to move
    record Moving(@Nullable RangeMove move) implements KeysResponse {}

    /// @param isLocked whether a pessimistic transaction holds the key, rather than a write having
    ///     changed it
    record Conflict(KeyName name, boolean isLocked) implements KeysResponse {
        @Override
        public boolean isRefusal() {
            return true;
        }
    }

    /// The prewrite of another transaction is in the way.
    ///
    /// @param isRefusal false if the request has had its effect as far as it could
    record Blocked(Bytes key, KeysTables.Prewritten lock, boolean isRefusal) implements KeysResponse {}
}
