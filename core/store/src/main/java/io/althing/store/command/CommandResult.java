package io.althing.store.command;

import io.althing.store.cluster.MemberAlarm;
import io.althing.store.data.KeyValue;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a command or read. `revision` is the store's revision that the result refers to.
public sealed interface CommandResult {
    long revision();

    record Put(long revision, @Nullable KeyValue previous) implements CommandResult {}

    /// @param previous the deleted pairs in key order, if they were requested
    record Deleted(long revision, long count, List<KeyValue> previous) implements CommandResult {}

    /// @param count keys in the range at that revision, regardless of limit and filters
    /// @param hasMore whether the limit left pairs out
    record Range(long revision, List<KeyValue> pairs, long count, boolean hasMore) implements CommandResult {}

    /// @param commandResults one per executed operation, in order
    record Transaction(long revision, boolean isSucceeded, List<CommandResult> commandResults)
            implements CommandResult {}

    record Compacted(long revision) implements CommandResult {}

    record LeaseGranted(long revision, long id, Duration ttl) implements CommandResult {
        /// Rounded up, as clients of etcd's API see it.
        public long ttlSeconds() {
            return Math.ceilDiv(ttl.toMillis(), 1_000L);
        }
    }

    record LeaseRevoked(long revision) implements CommandResult {}

    /// @param memberAlarms those that the command raised or cleared
    record Alarms(long revision, List<MemberAlarm> memberAlarms) implements CommandResult {}

    /// @param hashedRevision the revision of the hashed state
    /// @param compactedRevision less than 0 if nothing was compacted yet
    record Hashed(long revision, long hashedRevision, long compactedRevision, int hash) implements CommandResult {}

    /// The response of a state machine module, which may be a refusal.
    record ModuleResult(long revision, ModuleResponse response) implements CommandResult {}

    /// @param refused position of the command that was refused; -1 if all took effect
    /// @param commandResults one for each command, in order; if one was refused, its result alone
    record Batch(long revision, int refused, List<CommandResult> commandResults) implements CommandResult {
        public static final int NONE_REFUSED = -1;

        public boolean isRefusal() {
            return refused != NONE_REFUSED;
        }
    }

    /// Applied, without further data.
    record Done(long revision) implements CommandResult {}

    /// Refused: nothing has changed.
    record Failed(long revision, Failure failure) implements CommandResult {}

    /// Why a command or read was refused.
    enum Failure {
        KEY_NOT_FOUND,
        LEASE_NOT_FOUND,
        LEASE_EXISTS,
        COMPACTED,
        FUTURE_REVISION,
        NO_SPACE,
        /// The user would store more than its limit.
        STORED_BYTES_LIMIT,
        CORRUPT,
        /// Authentication is on and the request has no user.
        UNAUTHENTICATED,
        PERMISSION_DENIED,
        ROOT_USER_MISSING,
        ROOT_ROLE_NOT_GRANTED,
        USER_EXISTS,
        USER_NOT_FOUND,
        ROLE_EXISTS,
        ROLE_NOT_FOUND,
        ROLE_NOT_GRANTED,
        PERMISSION_NOT_GRANTED,
        /// Root would lose its permissions while authentication is on.
        ROOT_REQUIRED,
        MEMBER_NOT_FOUND,
        MEMBER_ID_EXISTS,
        PEER_URLS_EXIST,
        /// Another member is replacing it already.
        MEMBER_BEING_REPLACED,
        TOO_MANY_LEARNERS,
        /// The result would be larger than one response may be.
        RESPONSE_TOO_LARGE,
        /// The responses in progress use all memory that is reserved for them.
        RESPONSE_MEMORY_EXHAUSTED,
        /// A defect has caused an exception at apply, and the changes were taken back.
        INTERNAL_ERROR,
        /// The client has cancelled the request.
        CANCELLED,
        /// Applied, but the result would be too large: the only failure after which something has
        /// changed.
        APPLIED_WITHOUT_RESPONSE
    }
}
