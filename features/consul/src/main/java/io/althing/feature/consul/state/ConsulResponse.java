package io.althing.feature.consul.state;

import io.althing.store.command.ModuleResponse;
import java.util.List;

/// The result of a [ConsulRequest].
public sealed interface ConsulResponse extends ModuleResponse {
    /// The request took effect.
    ///
    /// @param revision of the change; that of the last one if nothing changed
    /// @param results for each operation on keys the entries that it read or wrote; only those of
    ///     reads have a value
    record Done(long revision, List<List<KvEntry>> results) implements ConsulResponse {
        public Done {
            results = List.copyOf(results);
        }
    }

    record Fired(UserEvent event) implements ConsulResponse {}

    /// Nothing took effect.
    ///
    /// @param errors of all operations that failed, in order
    record Failed(List<OperationError> errors) implements ConsulResponse {
        public Failed {
            errors = List.copyOf(errors);
        }

        static Failed of(Reason reason) {
            return new Failed(List.of(new OperationError(0, reason)));
        }

        @Override
        public boolean isRefusal() {
            return true;
        }
    }

    /// @param operation its position
    record OperationError(int operation, Reason reason) {}

    enum Reason {
        NO_SUCH_KEY,
        KEY_EXISTS,
        /// The key has another change revision, or does not exist.
        CHANGED,
        /// Another session holds the lock.
        LOCK_HELD,
        /// The last holder has lost its session a short time ago.
        LOCK_DELAY,
        /// The session does not hold the lock.
        LOCK_NOT_HELD,
        NO_SUCH_SESSION,
        SESSION_EXISTS,
        NO_SUCH_QUERY,
        QUERY_EXISTS,
        /// Another query has this name.
        QUERY_NAME_TAKEN,
        /// The name has more than [PreparedQuery#NAME_LENGTH_MAX] characters.
        QUERY_NAME_TOO_LONG,
        /// The operations read more than one response can have.
        RESULT_TOO_LARGE
    }
}
