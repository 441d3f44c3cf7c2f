package io.althing.store.command;

import io.althing.store.cluster.MemberAlarm;
import io.althing.store.data.KeyValue;
import io.althing.store.data.WorkBudget;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a command or read. `revision` is the store's revision that the result refers to.
public sealed interface CommandResult {
    long revision();

    /// Returns whether the command has changed nothing only because its log entry was full.
    default boolean isPostponed() {
        return this instanceof Failed failed && failed.failure() == Failure.ENTRY_FULL;
    }

    record Put(long revision, @Nullable KeyValue previous) implements CommandResult {}

    /// The result of deleting a range.
    ///
    /// @param count the number of deleted keys
    /// @param previous the deleted pairs in key order, if they were requested
    record Deleted(long revision, long count, List<KeyValue> previous) implements CommandResult {}

    /// The result of reading a range.
    ///
    /// @param count the number of keys in the range at that revision, regardless of the limit and
    ///     the filters
    /// @param hasMore whether the limit has left pairs out
    record Range(long revision, List<KeyValue> pairs, long count, boolean hasMore) implements CommandResult {}

    /// The result of a transaction.
    ///
    /// @param isSucceeded whether all conditions held
    /// @param commandResults one result for each executed operation, in order
    record Transaction(long revision, boolean isSucceeded, List<CommandResult> commandResults)
            implements CommandResult {}

    record Compacted(long revision) implements CommandResult {}

    record LeaseGranted(long revision, long id, Duration ttl) implements CommandResult {
        /// Returns the time to live in seconds, rounded up, as etcd's API reports it.
        public long ttlSeconds() {
            return Math.ceilDiv(ttl.toMillis(), 1_000L);
        }
    }

    record LeaseRevoked(long revision) implements CommandResult {}

    /// The result of raising or clearing an alarm.
    ///
    /// @param memberAlarms the alarms that the command raised or cleared
    record Alarms(long revision, List<MemberAlarm> memberAlarms) implements CommandResult {}

    /// The checksum of the store's history up to a revision.
    ///
    /// @param hashedRevision the last revision that the checksum covers
    /// @param compactedRevision the revision of the last compaction; negative if there was none
    record Hashed(long revision, long hashedRevision, long compactedRevision, int hash) implements CommandResult {}

    /// The response of a state machine module, which may be a refusal.
    record ModuleResult(long revision, ModuleResponse response) implements CommandResult {}

    /// The result of a batch.
    ///
    /// @param refused the position of the command that was refused; -1 if all commands took effect
    /// @param commandResults one result for each command, in order; if a command was refused, only
    ///     the result of that command
    record Batch(long revision, int refused, List<CommandResult> commandResults) implements CommandResult {
        public static final int NONE_REFUSED = -1;

        public boolean isRefusal() {
            return refused != NONE_REFUSED;
        }
    }

    /// The command was applied, and has no data to return.
    record Done(long revision) implements CommandResult {}

    /// The command or read has failed. Nothing has changed, unless the failure is
    /// `APPLIED_WITHOUT_RESPONSE`.
    record Failed(long revision, Failure failure) implements CommandResult {}

    /// Why a command or read was refused.
    enum Failure {
        KEY_NOT_FOUND,
        LEASE_NOT_FOUND,
        LEASE_EXISTS,
        COMPACTED,
        FUTURE_REVISION,
        /// The keys of clients have reached their quota, or too many disks are full.
        NO_SPACE,
        /// The feature has reached its quota, and the request would have added data.
        FEATURE_FULL,
        /// The request needs a record in the audit log, which its user has filled.
        AUDIT_LOG_FULL,
        /// The request would have added a lease, and the heap for leases is full.
        TOO_MANY_LEASES,
        /// The user would store more than its limit.
        STORED_BYTES_LIMIT,
        CORRUPT,
        /// The cluster is a standby, or has retired as the primary.
        NOT_PRIMARY,
        /// The request writes a name that a migration has made read-only.
        READ_ONLY,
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
        TOKEN_EXISTS,
        TOKEN_NOT_FOUND,
        TOO_MANY_TOKENS,
        /// Only single sign-on may create this user, and give it roles or secrets.
        USER_OF_PROVIDER,
        /// The name of a person who signs in belongs to another user.
        NAME_OF_ANOTHER_USER,
        TOO_MANY_PROVIDER_USERS,
        /// The caller has logged in with an earlier password, and must log in again.
        PASSWORD_CHANGED,
        MEMBER_NOT_FOUND,
        MEMBER_ID_EXISTS,
        PEER_URLS_EXIST,
        /// The member is already being replaced by another member.
        MEMBER_BEING_REPLACED,
        TOO_MANY_LEARNERS,
        /// The result would be larger than one response may be.
        RESPONSE_TOO_LARGE,
        /// Other responses that are in progress have used up the memory that is reserved for
        /// responses.
        RESPONSE_MEMORY_EXHAUSTED,
        /// A bug has caused an exception while the command was applied, and its changes were rolled
        /// back.
        INTERNAL_ERROR,
        /// The client has cancelled the request.
        CANCELLED,
        /// The request needs more steps than its [WorkBudget] has.
        STEP_LIMIT,
        /// The request reads more than its budget allows.
        READ_LIMIT,
        /// The request writes more than its budget allows.
        WRITE_LIMIT,
        /// The lease has reached its limit of attached keys or bytes.
        LEASE_FULL,
        /// Other large requests in the same log entry have used up the entry's work budget. The
        /// member proposes the command again. The client gets this failure, and can retry, only if
        /// the time is over, or if a later write of its connection is already on its way.
        ENTRY_FULL,
        /// The command was applied, but its result is too large to return. This is the only failure
        /// after which the state has changed.
        APPLIED_WITHOUT_RESPONSE;

        public static Failure of(WorkBudget.Excess excess) {
            return switch (excess) {
                case STEPS -> STEP_LIMIT;
                case READ_BYTES -> READ_LIMIT;
                case WRITTEN_BYTES -> WRITE_LIMIT;
                case LEASE -> LEASE_FULL;
                case ENTRY -> ENTRY_FULL;
            };
        }

        /// Returns an error message for a failure that is caused by a work budget. The message
        /// names the limit and the next step. Returns an empty string for all other failures.
        public String budgetText() {
            String next = ", and has changed nothing: divide it into smaller requests, such as ranges with fewer keys";
            return switch (this) {
                case STEP_LIMIT ->
                    "the request needs more than the limit of " + WorkBudget.STEPS_MAX
                            + " steps of a write, or four times as many of a read" + next;
                case READ_LIMIT ->
                    "the request reads more than the limit of " + (WorkBudget.READ_BYTES_MAX >> 20)
                            + " MiB of a write, or that of a read (at most a tenth of the heap)" + next;
                case WRITE_LIMIT ->
                    "the request writes more than the limit of " + (WorkBudget.WRITTEN_BYTES_MAX >> 20) + " MiB" + next;
                case LEASE_FULL ->
                    "the lease or session has reached its limit of " + WorkBudget.LEASE_KEYS_MAX + " keys or "
                            + (WorkBudget.LEASE_BYTES_MAX >> 20) + " MiB: delete some of its keys, or use another one";
                case ENTRY_FULL ->
                    "too many large requests arrived at once, and this one has changed nothing: try again later";
                default -> "";
            };
        }
    }
}
