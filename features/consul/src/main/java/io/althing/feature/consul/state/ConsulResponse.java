package io.althing.feature.consul.state;

import io.althing.platform.state.Refusal;
import io.althing.platform.state.Refusal.Kind;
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

    /// Operations on keys have failed, so none took effect.
    ///
    /// @param errors of all operations that failed, in order
    record Failed(List<OperationError> errors) implements ConsulResponse {
        public Failed {
            errors = List.copyOf(errors);
        }

        @Override
        public boolean isRefusal() {
            return true;
        }
    }

    /// @param operation its position
    record OperationError(int operation, Refusal refusal) {}

    enum Reason implements Refusal.Reason {
        NO_SUCH_KEY(Kind.NOT_FOUND),
        KEY_EXISTS(Kind.ALREADY_EXISTS),
        /// The key has another change revision, or does not exist.
        CHANGED(Kind.ABORTED),
        /// Another session holds the lock.
        LOCK_HELD(Kind.FAILED_PRECONDITION),
        /// The last holder has lost its session a short time ago.
        LOCK_DELAY(Kind.FAILED_PRECONDITION),
        LOCK_NOT_HELD(Kind.FAILED_PRECONDITION),
        NO_SUCH_SESSION(Kind.NOT_FOUND),
        /// The session belongs to another user.
        FOREIGN_SESSION(Kind.PERMISSION_DENIED),
        SESSION_EXISTS(Kind.ALREADY_EXISTS),
        NO_SUCH_QUERY(Kind.NOT_FOUND),
        QUERY_EXISTS(Kind.ALREADY_EXISTS),
        QUERY_NAME_TAKEN(Kind.ALREADY_EXISTS),
        QUERY_NAME_TOO_LONG(Kind.INVALID_ARGUMENT),
        /// The operations read more than one response can have.
        RESULT_TOO_LARGE(Kind.RESOURCE_EXHAUSTED);

        private final Kind kind;

        Reason(Kind kind) {
            this.kind = kind;
        }

        @Override
        public Kind kind() {
            return kind;
        }
    }
}
