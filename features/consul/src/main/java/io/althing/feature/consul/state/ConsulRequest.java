package io.althing.feature.consul.state;

import io.althing.feature.consul.state.acl.AclPolicy;
import io.althing.feature.consul.state.acl.AclRole;
import io.althing.feature.consul.state.acl.AclToken;
import io.althing.platform.encoding.Validated;
import io.althing.platform.encoding.ValueCodec;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A request to [ConsulModule]. Its response is a [ConsulResponse] or a refusal.
///
/// While authentication is on, the caller must be allowed to write or read the keys `key/KEY`,
/// `session/NODE`, `event/NAME` and `query/NAME`.
public sealed interface ConsulRequest {
    @Limit(of = "value of a key", unit = Limit.Unit.BYTES)
    int VALUE_BYTES_MAX = 512 << 10;

    int KEY_BYTES_MAX = 16 << 10;
    int OPERATIONS_MAX = 128;
    int EVENT_BYTES_MAX = 9 << 10;
    int SESSION_BYTES_MAX = 64 << 10;
    int QUERY_BYTES_MAX = 64 << 10;

    /// Executes operations on keys: all of them, in this order, or none.
    record Execute(List<KvOperation> operations) implements ConsulRequest, Validated {
        public Execute {
            operations = List.copyOf(operations);
        }

        @Override
        public void validate() {
            ConsulModule.requireAtMost(OPERATIONS_MAX, operations.size(), "operations");
        }
    }

    /// Creates a session and grants its lease.
    record CreateSession(ConsulSession session) implements ConsulRequest, Validated {
        @Override
        public void validate() {
            ConsulModule.requireAtMost(SESSION_BYTES_MAX, ValueCodec.sizeOf(session), "bytes of a session");
            if (session.ttl().isNegative() || session.lockDelay().isNegative()) {
                throw new IllegalArgumentException("the TTL and the lock delay of a session cannot be negative");
            }
            if (session.ttl().toDays() > 365 || session.lockDelay().toDays() > 365) {
                throw new IllegalArgumentException("the TTL and the lock delay of a session are at most a year");
            }
        }
    }

    /// Ends a session. Its locks are released, as if it had expired.
    ///
    /// @param node that of the session, else it is not found
    record DestroySession(UUID id, String node) implements ConsulRequest {}

    /// Fires an event. The response has its id.
    ///
    /// @param random makes the id unique
    record FireEvent(long random, String name, Bytes payload, String nodeFilter, String serviceFilter, String tagFilter)
            implements ConsulRequest, Validated {
        @Override
        public void validate() {
            ConsulModule.requireAtMost(EVENT_BYTES_MAX, ValueCodec.sizeOf(this), "bytes of an event");
        }
    }

    /// Stores a prepared query.
    ///
    /// @param replaces the name of the stored one that it replaces; null if it is new
    record PutQuery(PreparedQuery query, @Nullable String replaces) implements ConsulRequest, Validated {
        @Override
        public void validate() {
            ConsulModule.requireAtMost(QUERY_BYTES_MAX, ValueCodec.sizeOf(query), "bytes of a query");
        }
    }

    /// @param name that of the query, else it is not found
    record DeleteQuery(UUID id, String name) implements ConsulRequest {}

    /// @param isNew whether it must not exist; otherwise it must
    record PutAclPolicy(AclPolicy policy, boolean isNew) implements ConsulRequest {}

    record DeleteAclPolicy(UUID id) implements ConsulRequest {}

    /// @param isNew whether it must not exist; otherwise it must
    record PutAclRole(AclRole role, boolean isNew) implements ConsulRequest {}

    record DeleteAclRole(UUID id) implements ConsulRequest {}

    record PutAclToken(AclToken token, AclToken.Change change) implements ConsulRequest {}

    record DeleteAclToken(UUID accessor) implements ConsulRequest {}
}
