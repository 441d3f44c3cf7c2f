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
/// While authentication is enabled, the caller needs the read or write permission for the name of
/// each object that the request uses. These names are `key/KEY`, `session/NODE`, `event/NAME` and
/// `query/NAME`.
public sealed interface ConsulRequest {
    @Limit(of = "value of a key", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    int VALUE_BYTES_MAX = 512 << 10;

    int KEY_BYTES_MAX = 16 << 10;
    int OPERATIONS_MAX = 128;
    int EVENT_BYTES_MAX = 9 << 10;
    int SESSION_BYTES_MAX = 64 << 10;
    int QUERY_BYTES_MAX = 64 << 10;
    int CONFIRMED_NAMES_MAX = 1_000;

    /// Executes operations on keys in the given order, as one transaction: either all of them take
    /// effect, or none.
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

    /// Ends a session and releases its locks, as if the session had expired.
    ///
    /// @param node the node of the session; with any other node, the session is reported as not
    ///     found
    record DestroySession(UUID id, String node) implements ConsulRequest {}

    /// Fires a user event. The response contains the event with its id.
    ///
    /// @param random a random number that makes the id of the event unique
    record FireEvent(long random, String name, Bytes payload, String nodeFilter, String serviceFilter, String tagFilter)
            implements ConsulRequest, Validated {
        @Override
        public void validate() {
            ConsulModule.requireAtMost(EVENT_BYTES_MAX, ValueCodec.sizeOf(this), "bytes of an event");
        }
    }

    /// Creates or replaces a prepared query.
    ///
    /// @param replaces the current name of the stored query with the same id; null to create a
    ///     query
    record PutQuery(PreparedQuery query, @Nullable String replaces) implements ConsulRequest, Validated {
        @Override
        public void validate() {
            ConsulModule.requireAtMost(QUERY_BYTES_MAX, ValueCodec.sizeOf(query), "bytes of a query");
        }
    }

    /// Deletes a prepared query.
    ///
    /// @param name the current name of the query; with any other name, the query is reported as not
    ///     found
    record DeleteQuery(UUID id, String name) implements ConsulRequest {}

    /// Creates or updates an ACL policy.
    ///
    /// @param isNew true if the policy must not exist yet; false if it must exist
    record PutAclPolicy(AclPolicy policy, boolean isNew) implements ConsulRequest {}

    record DeleteAclPolicy(UUID id) implements ConsulRequest {}

    /// Creates or updates an ACL role.
    ///
    /// @param isNew true if the role must not exist yet; false if it must exist
    record PutAclRole(AclRole role, boolean isNew) implements ConsulRequest {}

    record DeleteAclRole(UUID id) implements ConsulRequest {}

    record PutAclToken(AclToken token, AclToken.Change change) implements ConsulRequest {}

    record DeleteAclToken(UUID accessor) implements ConsulRequest {}

    /// Copies keys for a live migration.
    ///
    /// @param lease the lease of the migration's stand-ins
    record CopyKeys(long lease, List<CopiedKey> keys) implements ConsulRequest {}

    /// Copies and confirms keys after the switch of a live migration; see [Confirmations].
    ///
    /// @param lease the lease of the migration's stand-ins
    /// @param prefix the prefix of the migration
    /// @param keys the keys to copy, unless they are confirmed already
    /// @param names the requested names that are confirmed after the copy
    record ConfirmKeys(long lease, String prefix, Stage stage, List<CopiedKey> keys, List<KeyScope> names)
            implements ConsulRequest, Validated {
        /// The stages of a confirmation.
        public enum Stage {
            /// Makes all keys with the prefix unconfirmed, and copies nothing. It also raises the
            /// index of every query on keys to the current revision.
            BEGIN,
            CONTINUE,
            /// Confirms all keys with the prefix after the copy.
            END
        }

        @Override
        public void validate() {
            ConsulModule.requireAtMost(CONFIRMED_NAMES_MAX, names.size(), "names");
        }
    }

    /// Asks the follower of a live migration to confirm these names first. Only members send it.
    record RequestKeys(List<KeyScope> names) implements ConsulRequest, Validated {
        @Override
        public void validate() {
            ConsulModule.requireAtMost(OPERATIONS_MAX, names.size(), "names");
        }
    }

    /// One change of [CopyKeys].
    record CopiedKey(Copy copy, String key, Bytes value, long flags, long lockIndex) {}

    /// What [CopyKeys] does with a key.
    enum Copy {
        /// Writes the key without a lock.
        FREE,
        /// Writes the key as a stand-in, which the migration's own session has locked.
        STAND_IN,
        /// Writes the key, and leaves its lock as it is.
        KEEP_LOCK,
        DELETE,
        /// Unlocks the key if it is a stand-in.
        UNLOCK_STAND_IN,
        /// Deletes the key if it is a stand-in.
        DELETE_STAND_IN
    }
}
