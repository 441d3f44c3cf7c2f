package io.althing.store.command;

import io.althing.store.auth.Caller;
import io.althing.store.cluster.AuditAction;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.cluster.RequestOrigin;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A change that goes through the log. It takes effect as a whole or not at all, on all members
/// alike.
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
                MembershipChange {
    /// The command without user and audit record.
    default Command unwrap() {
        return this;
    }

    /// This command with its caller, and with an audit record if it changes the cluster itself.
    default Command onBehalfOf(Caller caller) {
        return onBehalfOf(caller, caller.origin() == null ? null : AuditActions.of(this));
    }

    /// As before, with another description.
    ///
    /// @param auditAction recorded if the caller has an origin; null for nothing
    default Command onBehalfOf(Caller caller, @Nullable AuditAction auditAction) {
        var command = withUser(caller);
        var requestOrigin = caller.origin();
        return requestOrigin == null || auditAction == null
                ? command
                : new Audited(requestOrigin, auditAction, command);
    }

    /// Members propose these commands without a user. An anonymous caller gets an empty one, so
    /// that the two differ.
    private Command withUser(Caller caller) {
        String user = caller.user();
        boolean isTakenForAMembers = this instanceof RaiseAlarm
                || this instanceof ClearAlarm
                || this instanceof Compact
                || this instanceof MembershipChange.Replace;
        if (user == null) {
            return isTakenForAMembers ? new Authenticated("", this) : this;
        }
        return new Authenticated(user, this);
    }

    /// @param returnPrevious whether the result has the pair before the write
    /// @param keepValue whether to keep the current value (`value` is then empty); fails if the key
    ///     does not exist
    /// @param keepLease whether to keep the current lease (`lease` is then 0); fails if the key
    ///     does not exist
    record Put(Bytes key, Bytes value, long lease, boolean returnPrevious, boolean keepValue, boolean keepLease)
            implements Command, KeyOperation {}

    record DeleteRange(KeyRange range, boolean returnPrevious) implements Command, KeyOperation {}

    /// Executes `success` if all conditions hold in the state before, else `failure`. Nested
    /// transactions have their own conditions.
    record Transaction(List<KeyCondition> keyConditions, List<KeyOperation> success, List<KeyOperation> failure)
            implements Command, KeyOperation {
        public Transaction {
            keyConditions = List.copyOf(keyConditions);
            success = List.copyOf(success);
            failure = List.copyOf(failure);
        }

        /// Whether no branch can change anything, so that it does not go through the log.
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

    /// Removes all versions that were superseded at or before `revision`.
    record Compact(long revision) implements Command {}

    /// @param id chosen before proposing, never 0
    /// @param ttl in whole milliseconds
    record GrantLease(long id, Duration ttl) implements Command {
        public static GrantLease ofSeconds(long id, long ttlSeconds) {
            return new GrantLease(id, Duration.ofSeconds(ttlSeconds));
        }
    }

    record RevokeLease(long id) implements Command {}

    /// The leader of `leaderTerm` found these leases expired when it had applied `asOfIndex`. Each
    /// is revoked in its own revision, unless a higher term has been applied since or the lease was
    /// granted again after that index.
    record ExpireLeases(long leaderTerm, long asOfIndex, List<Long> ids) implements Command {
        public ExpireLeases {
            ids = List.copyOf(ids);
        }

        /// Without a check for leases that were granted again.
        public ExpireLeases(long leaderTerm, List<Long> ids) {
            this(leaderTerm, Long.MAX_VALUE, ids);
        }
    }

    /// Changes nothing: members compare their state hashes at this entry.
    record CheckState() implements Command {}

    /// Raises the feature level of the cluster.
    ///
    /// @param level see [io.althing.store.cluster.FeatureLevel]
    record RaiseFeatureLevel(int level) implements Command {}

    record RaiseAlarm(MemberAlarm memberAlarm) implements Command {}

    record ClearAlarm(MemberAlarm memberAlarm) implements Command {}

    /// A request to a state machine module: see [io.althing.store.module.StateMachineModule].
    ///
    /// @param module its number
    /// @param names the names that the request affects; by default the caller must be allowed to
    ///     write the keys of these names
    /// @param takesSpace whether it is refused while an alarm refuses new data
    /// @param request opaque to the store; refers to the names by their position
    record ModuleRequest(int module, List<Bytes> names, boolean takesSpace, Bytes request) implements Command {
        public ModuleRequest {
            names = List.copyOf(names);
        }
    }

    /// Several commands that take effect together, in one revision, or not at all: if one is
    /// refused, nothing changes. Each sees the effects of those before it. A transaction whose
    /// conditions do not hold counts as refused.
    ///
    /// @param commands puts, deletions, transactions, and at most one request to each module: a
    ///     module may use the revision as a unique number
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

    /// Changes nothing in the store: when the leader of the entry's term has applied it, it
    /// transfers leadership if it can. So a client can send it to any member.
    ///
    /// @param target a voter
    record MoveLeader(long target) implements Command {}

    /// Changes nothing in the store: when the leader of the entry's term has applied it, the
    /// cluster's time takes the jump that is held back.
    ///
    /// @param jumpMillisMax a larger jump is not the one that the operator has seen, and stays held
    record AcceptClockJump(long jumpMillisMax) implements Command {}

    /// Changes nothing: only the [Audited] around it has an effect.
    record RecordAudit(AuditAction action) implements Command {}

    /// A command with its user, applied only if that user is allowed it at this point of the log. A
    /// command without it is anonymous, or proposed by a member: expiries, published records,
    /// alarms and compactions.
    ///
    /// @param user empty for an anonymous caller
    /// @param otherUsers further logins of the same client, only for a [ModuleRequest]: each
    ///     permission that it needs may come from any of the users
    record Authenticated(String user, List<String> otherUsers, Command command) implements Command {
        public Authenticated(String user, Command command) {
            this(user, List.of(), command);
        }

        public Authenticated {
            otherUsers = List.copyOf(otherUsers);
            if (!otherUsers.isEmpty() && !(command instanceof ModuleRequest)) {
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

    /// A command that is recorded in the audit log if it takes effect. Description and time come
    /// from the member that received the request, so that members of all versions record the same.
    ///
    /// @param command [Authenticated] or a plain one
    record Audited(RequestOrigin origin, AuditAction action, Command command) implements Command {
        public Audited {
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
