package io.althing.feature.consul.state;

import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A request to [ConsulModule]. Each is one command of the log and has one [ConsulResponse].
public sealed interface ConsulRequest {
    int VALUE_BYTES_MAX = 512 << 10;
    int KEY_BYTES_MAX = 16 << 10;
    int OPERATIONS_MAX = 128;
    int EVENT_BYTES_MAX = 9 << 10;
    int SESSION_BYTES_MAX = 64 << 10;
    int QUERY_BYTES_MAX = 64 << 10;

    /// The command that carries this request. While authentication is on, the caller must be allowed
    /// to write or read the keys `key/KEY`, `session/NODE`, `event/NAME` and `query/NAME`.
    ///
    /// @throws IllegalArgumentException with the reason if the request is larger than the limits above
    default Command.ModuleRequest command() {
        return RequestCodec.command(this);
    }

    /// Executes operations on keys: all of them, in this order, or none.
    record Execute(List<KvOperation> operations) implements ConsulRequest {
        public Execute {
            operations = List.copyOf(operations);
        }
    }

    /// Creates a session and grants its lease.
    record CreateSession(ConsulSession session) implements ConsulRequest {}

    /// Ends a session. Its locks are released, as if it had expired.
    ///
    /// @param node that of the session, else it is not found
    record DestroySession(UUID id, String node) implements ConsulRequest {}

    /// Fires an event. The response has its id.
    ///
    /// @param random makes the id unique
    record FireEvent(long random, String name, Bytes payload, String nodeFilter, String serviceFilter, String tagFilter)
            implements ConsulRequest {}

    /// Stores a prepared query.
    ///
    /// @param replaces the name of the stored one that it replaces; null if it is new
    record PutQuery(PreparedQuery query, @Nullable String replaces) implements ConsulRequest {}

    /// @param name that of the query, else it is not found
    record DeleteQuery(UUID id, String name) implements ConsulRequest {}
}
