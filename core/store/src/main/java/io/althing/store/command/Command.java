package io.althing.store.command;

import io.althing.store.auth.Caller;
import io.althing.store.auth.LoginProof;
import io.althing.store.auth.Team;
import io.althing.store.cluster.AuditAction;
import io.althing.store.cluster.AuditRecord;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.cluster.RequestOrigin;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.encoding.KeyspaceId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A change that is replicated through the log. A command takes effect completely or not at all,
/// and in the same way on all members.
public sealed interface Command
        permits Command.Put,
                Command.DeleteRange,
                Command.Transaction,
                Command.Compact,
                Command.GrantLease,
                Command.RevokeLease,
                Command.ExpireLeases,
                Command.CheckState,
                Command.RaiseFeatureLevel,
                Command.RaiseAlarm,
                Command.ClearAlarm,
                Command.ModuleRequest,
                Command.Batch,
                Command.RecordAudit,
                Command.MoveLeader,
                Command.AcceptClockJump,
                Command.Authenticated,
                Command.Audited,
                AuthChange,
                MembershipChange,
                SiteChange {
    /// Returns the command without its [Authenticated] and [Audited] wrappers.
    default Command unwrap() {
        return this;
    }

    /// Wraps this command with the caller's user. An administrative command also gets an audit
    /// record, if the caller has an origin.
    default Command onBehalfOf(Caller caller) {
        return onBehalfOf(caller, caller.origin() == null ? null : AuditActions.of(this));
    }

    /// Wraps this command with the caller's user and with the given audit record.
    ///
    /// @param auditAction recorded only if the caller has an origin; null to record nothing
    default Command onBehalfOf(Caller caller, @Nullable AuditAction auditAction) {
        var command = withUser(caller);
        var requestOrigin = caller.origin();
        return requestOrigin == null || auditAction == null
                ? command
                : new Audited(requestOrigin, auditAction, command);
    }

    /// Wraps this command with the caller's user. Members propose some commands, such as alarms and
    /// compactions, without any user. An anonymous client therefore gets the empty user name for
    /// them, so that it is not mistaken for a member.
    private Command withUser(Caller caller) {
        String user = caller.user();
        boolean looksLikeMemberCommand = this instanceof RaiseAlarm
                || this instanceof ClearAlarm
                || this instanceof Compact
                || this instanceof MembershipChange.Replace
                || this instanceof SiteChange;
        if (user == null) {
            return looksLikeMemberCommand ? new Authenticated("", this) : this;
        }
        return Authenticated.of(List.of(caller), this);
    }

    /// Writes the value of a key.
    ///
    /// @param lease the lease to attach the key to, or 0 for none
    /// @param returnPrevious whether the result contains the key's previous version
    /// @param keepValue whether to keep the current value (`value` is then empty); fails if the key
    ///     does not exist
    /// @param keepLease whether to keep the current lease (`lease` is then 0); fails if the key
    ///     does not exist
    record Put(Bytes key, Bytes value, long lease, boolean returnPrevious, boolean keepValue, boolean keepLease)
            implements Command, KeyOperation {}

    record DeleteRange(KeyRange range, boolean returnPrevious) implements Command, KeyOperation {}

    /// Executes the operations in `success` if all conditions hold before the transaction, and
    /// otherwise those in `failure`. Nested transactions have their own conditions.
    record Transaction(List<KeyCondition> keyConditions, List<KeyOperation> success, List<KeyOperation> failure)
            implements Command, KeyOperation {
        public Transaction {
            keyConditions = List.copyOf(keyConditions);
            success = List.copyOf(success);
            failure = List.copyOf(failure);
        }

        /// Returns whether both branches contain only range reads. Such a transaction need not go
        /// through the log.
        public boolean isReadOnly() {
            return areReads(success) && areReads(failure);
        }

        private static boolean areReads(List<KeyOperation> keyOperations) {
            for (KeyOperation keyOperation : keyOperations) {
                if (!(keyOperation instanceof RangeQuery)) {
                    return false;
                }
            }
            return true;
        }
    }

    /// Removes the versions in one keyspace that were superseded at or before `revision`.
    ///
    /// @param keyspace the number of the keyspace, or [#ALL_KEYSPACES]
    record Compact(long revision, int keyspace) implements Command {
        /// Compacts the keys of clients and, if that succeeds, the keyspaces of all modules.
        public static final int ALL_KEYSPACES = -1;

        /// Creates a command that compacts the keys of clients.
        public Compact(long revision) {
            this(revision, KeyspaceId.CLIENTS);
        }

        public Compact {
            if (keyspace < ALL_KEYSPACES || keyspace > KeyspaceId.MAX) {
                throw new IllegalArgumentException("there is no keyspace " + keyspace);
            }
        }
    }

    /// Creates a lease.
    ///
    /// @param id the id of the lease, which is chosen before the command is proposed and is never 0
    /// @param ttl the time to live, in whole milliseconds
    record GrantLease(long id, Duration ttl) implements Command {
        public static GrantLease ofSeconds(long id, long ttlSeconds) {
            return new GrantLease(id, Duration.ofSeconds(ttlSeconds));
        }
    }

    record RevokeLease(long id) implements Command {}

    /// Revokes leases that the leader of `leaderTerm` found expired after it had applied
    /// `asOfIndex`. Each lease is revoked in its own revision.
    ///
    /// The command is ignored if it is applied in a later term. A lease is skipped if its id was
    /// granted again after `asOfIndex`.
    record ExpireLeases(long leaderTerm, long asOfIndex, List<Long> ids) implements Command {
        public ExpireLeases {
            ids = List.copyOf(ids);
        }

        /// Creates a command that also revokes leases whose ids were granted again meanwhile.
        public ExpireLeases(long leaderTerm, List<Long> ids) {
            this(leaderTerm, Long.MAX_VALUE, ids);
        }
    }

    /// Marks a log entry at which the members compare their state hashes. It changes nothing.
    record CheckState() implements Command {}

    /// Raises the feature level of the cluster.
    ///
    /// @param level see [io.althing.store.cluster.FeatureLevel]
    record RaiseFeatureLevel(int level) implements Command {}

    record RaiseAlarm(MemberAlarm memberAlarm) implements Command {}

    record ClearAlarm(MemberAlarm memberAlarm) implements Command {}

    /// A request to a state machine module: see [io.althing.store.module.StateMachineModule].
    ///
    /// @param module the number of the module
    /// @param names the names that the request affects. By default, the caller needs write
    ///     permission for the keys with these names
    /// @param takesSpace whether the request may be refused for lack of space. If false, it is
    ///     applied even if it adds data, unless it uses the reserve of its feature's quota
    /// @param request the encoded request, which the store does not interpret. It refers to `names`
    ///     by position
    /// @param growthLimit how much the request may add, as decided by the member that proposes it
    record ModuleRequest(int module, List<Bytes> names, boolean takesSpace, Bytes request, GrowthLimit growthLimit)
            implements Command {
        private static final List<Bytes> TEAM_DATA = List.of(Bytes.utf8("\0team data"));

        public ModuleRequest(int module, List<Bytes> names, boolean takesSpace, Bytes request) {
            this(module, names, takesSpace, request, GrowthLimit.NONE);
        }

        public ModuleRequest {
            names = List.copyOf(names);
        }

        /// Creates a request that rewrites rows of a team, and is no operation of the module
        /// itself.
        public static ModuleRequest ofTeamData(int module, Bytes request) {
            return new ModuleRequest(module, TEAM_DATA, false, request);
        }

        public boolean isTeamData() {
            return names.equals(TEAM_DATA);
        }

        public ModuleRequest limitedBy(GrowthLimit limit) {
            return limit == growthLimit ? this : new ModuleRequest(module, names, takesSpace, request, limit);
        }
    }

    /// Several commands that take effect together in one revision. If one of them is refused,
    /// nothing changes. Each command sees the effects of the commands before it. A transaction
    /// whose conditions do not hold counts as refused.
    ///
    /// @param commands puts, deletions, transactions, and requests to modules. There is at most one
    ///     request for each module, because a module may use the revision as a unique number
    record Batch(List<Command> commands) implements Command {
        public Batch {
            commands = List.copyOf(commands);
            var modules = new TreeSet<Integer>();
            for (Command command : commands) {
                if (command instanceof ModuleRequest request && !modules.add(request.module)) {
                    throw new IllegalArgumentException(
                            "a batch has two requests to state machine module " + request.module + ": send one");
                }
                if (!(command instanceof ModuleRequest) && !(command instanceof KeyOperation)) {
                    throw new IllegalArgumentException("a batch cannot contain " + command);
                }
            }
        }
    }

    /// Asks the leader to transfer leadership. The store does not change: the leader of the entry's
    /// term starts the transfer when it applies the entry. Because the request goes through the
    /// log, a client can send it to any member.
    ///
    /// @param target the id of the voter that is to lead
    record MoveLeader(long target) implements Command {}

    /// Confirms a jump of the clocks that the leader has been holding back, so that the cluster's
    /// time jumps too. The store does not change: the leader of the entry's term acts when it
    /// applies the entry.
    ///
    /// @param jumpMillisMax the largest jump that the operator confirms. A larger jump is still
    ///     held back
    record AcceptClockJump(long jumpMillisMax) implements Command {}

    /// Adds a record to the audit log, and changes nothing else. The record is written by the
    /// [Audited] wrapper around this command.
    record RecordAudit(AuditAction action) implements Command {}

    /// Wraps a command with its user. The command is applied only if the user has permission for it
    /// at this position of the log.
    ///
    /// A command without this wrapper comes from an anonymous client or from a member itself.
    /// Members propose lease expiries, their own records, alarms and compactions.
    ///
    /// @param user empty for an anonymous caller
    /// @param otherUsers further users as whom the same client has logged in; allowed only for a
    ///     [ModuleRequest]. Each permission that the request needs may come from any of the users
    /// @param proofs one for `user` and for each of `otherUsers`, so that a write that was under way
    ///     cannot outlast its login. Empty for a member's own command, and at feature level 1
    record Authenticated(String user, List<String> otherUsers, List<LoginProof> proofs, Command command)
            implements Command {
        public Authenticated(String user, List<String> otherUsers, Command command) {
            this(user, otherUsers, List.of(), command);
        }

        public Authenticated(String user, Command command) {
            this(user, List.of(), command);
        }

        /// Returns the command of a client that acts as all these users.
        public static Authenticated of(List<Caller> callers, Command command) {
            var names = new ArrayList<String>();
            var proofs = new ArrayList<LoginProof>();
            boolean hasProof = false;
            for (Caller caller : callers) {
                names.add(Objects.requireNonNull(caller.user()));
                proofs.add(caller.proof());
                hasProof |= !caller.proof().equals(LoginProof.NONE);
            }
            return new Authenticated(names.removeFirst(), names, hasProof ? proofs : List.of(), command);
        }

        /// Returns a command of root whose writes count as the stored bytes of a team.
        public static Authenticated forTeam(Caller root, Team team, Command command) {
            return of(List.of(root, Caller.of(team.ownRole())), command);
        }

        public Authenticated {
            otherUsers = List.copyOf(otherUsers);
            proofs = List.copyOf(proofs);
            if (!proofs.isEmpty() && proofs.size() != 1 + otherUsers.size()) {
                throw new IllegalArgumentException("a command needs a proof for each of its users, or none");
            }
            if (!(command instanceof ModuleRequest) && !otherUsers.stream().allMatch(Team::isOwnRole)) {
                throw new IllegalArgumentException("only a request to a module can have several users");
            }
            if (command instanceof Authenticated || command instanceof Audited) {
                throw new IllegalArgumentException("a command has one user");
            }
        }

        @Override
        public Command unwrap() {
            return command;
        }
    }

    /// Wraps a command that is recorded in the audit log if it takes effect. The description and
    /// the time come from the member that received the request, so that members of all versions
    /// write the same record.
    ///
    /// @param command an [Authenticated] command or an unwrapped one
    /// @param retentionMillis the age at which this command deletes earlier records, as decided by
    ///     the member that proposes it. Any value but the default needs feature level 2
    record Audited(RequestOrigin origin, AuditAction action, Command command, long retentionMillis) implements Command {
        public Audited(RequestOrigin origin, AuditAction action, Command command) {
            this(origin, action, command, AuditRecord.RETENTION_MILLIS_DEFAULT);
        }

        public Audited {
            if (retentionMillis <= 0) {
                throw new IllegalArgumentException("the retention of audit records must be positive");
            }
            if (command instanceof Audited) {
                throw new IllegalArgumentException("a command has one audit record");
            }
        }

        @Override
        public Command unwrap() {
            return command.unwrap();
        }
    }
}
