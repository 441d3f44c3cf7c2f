package io.althing.store;

import io.althing.store.account.StoredBytesLimit;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.StoredAccessKeys;
import io.althing.store.auth.Team;
import io.althing.store.auth.User;
import io.althing.store.cluster.AuditRecord;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.SiteRole;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.EntryResultBudget;
import io.althing.store.command.MembershipChange;
import io.althing.store.command.SiteChange;
import io.althing.store.command.TeamDelegation;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.StoreInvariant;
import io.althing.store.data.WorkBudget;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.module.ApplySupervisor;
import io.althing.store.module.StateMachineModules;
import io.althing.store.share.FairShares;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Applies each kind of command to the pending state. The outcome depends only on that state and on
/// the command. A command is validated before it changes anything.
final class CommandApplier {
    private final PendingState pendingState;
    private final WorkBudget budget;
    private final KeyApplier keys;
    private final AuthApplier auth;
    private final MembershipApplier members;
    private final ModuleApplier modules;
    private final BatchApplier batches;
    final SiteApplier sites;
    private final FailureContainment containment;
    private final StoredBytesLimit storedBytes;
    private EntryResultBudget answers = new EntryResultBudget();
    private long[] sharedSteps = {};

    CommandApplier(PendingState pendingState, StateMachineModules modules) {
        this.pendingState = pendingState;
        this.containment = new FailureContainment(pendingState, modules);
        this.modules = new ModuleApplier(pendingState, modules, containment);
        this.budget = pendingState.budget();
        this.batches = new BatchApplier(pendingState, this::change);
        this.keys = new KeyApplier(pendingState, this.modules, () -> answers);
        this.storedBytes = new StoredBytesLimit(pendingState.accounts(), pendingState::savepoint);
        this.sites = new SiteApplier(pendingState, (commands, supervisor) -> {
            applyEntry(commands, supervisor);
            return heldBytes();
        });
        this.auth = new AuthApplier(pendingState);
        this.members = new MembershipApplier(pendingState);
    }

    List<CommandResult> applyEntry(List<Command> commands, ApplySupervisor supervisor) {
        answers = new EntryResultBudget();
        budget.beginEntry(supervisor::commandAdvances);
        sharedSteps = new long[commands.size()];
        return containment.applyAll(commands, supervisor, this::apply, sharedSteps);
    }

    long[] sharedSteps() {
        return sharedSteps;
    }

    /// Returns how many bytes of memory the results and the changes of the current log entry
    /// occupy.
    long heldBytes() {
        return answers.bytes() + budget.entryBytes();
    }

    /// Applies one command within its work budget.
    ///
    /// @param undo rolls back the changes of the command
    private CommandResult apply(Command command, Runnable undo) {
        String user = userOf(command);
        Command plain = command.unwrap();
        boolean isFirstLevel = pendingState.membership().featureLevel() < FeatureLevel.SECOND;
        budget.begin(pendingState.auth().payerOf(user), requestBytes(plain), isFirstLevel);
        pendingState.source().beginCommand(plain);
        try {
            return checkAndExecute(command);
        } catch (WorkBudget.Exceeded e) {
            undo.run();
            budget.lift();
            boolean isOfController = user.equals(User.ROOT)
                    && plain instanceof Command.ModuleRequest request
                    && modules.isOfController(request);
            return isOfController ? checkAndExecute(command) : failed(Failure.of(e.excess()));
        } finally {
            budget.end();
        }
    }

    private static String userOf(Command command) {
        Command asked = command instanceof Command.Audited audited ? audited.command() : command;
        return asked instanceof Command.Authenticated authenticated ? authenticated.user() : "";
    }

    private static long requestBytes(Command command) {
        if (command instanceof Command.Batch(var commands)) {
            return commands.stream().mapToLong(CommandApplier::requestBytes).sum();
        }
        return command instanceof Command.ModuleRequest moduleRequest
                ? moduleRequest.request().length()
                : 0;
    }

    private CommandResult checkAndExecute(Command command) {
        modules.beginCommand(command);
        pendingState.clients().forgetPresetVersions();
        var refusal = refusal(command);
        if (refusal != null) {
            return failed(refusal);
        }
        String payer = pendingState.auth().payerOf(userOf(command));
        answers.begin(Team.isOwnRole(payer) && !budget.isOfFirstLevel() ? payer : FairShares.NO_OWNER);
        // Find the team first, because the command may delete what shows the team.
        Team team = command instanceof Command.Audited ? auditedTeam(command.unwrap()) : null;
        var commandResult = execute(command);
        if (command instanceof Command.Audited audited && isDone(commandResult)) {
            boolean isKeptByTime = pendingState.membership().featureLevel() >= FeatureLevel.SECOND;
            long storedMillis = isKeptByTime ? Math.max(1, pendingState.time().startMillis()) : 0;
            var record = new AuditRecord(
                    userOf(audited), audited.origin(), audited.action(), team == null ? "" : team.name(), storedMillis);
            pendingState.recordAudit(record, audited.retentionMillis());
        }
        return answers.isExceeded() ? failed(Failure.APPLIED_WITHOUT_RESPONSE) : commandResult;
    }

    private static boolean isDone(CommandResult commandResult) {
        boolean isRefused = commandResult instanceof CommandResult.ModuleResult(var _, var moduleResponse)
                        && moduleResponse.isRefusal()
                || commandResult instanceof CommandResult.Batch batch && batch.isRefusal();
        return !isRefused && !(commandResult instanceof CommandResult.Failed);
    }

    /// Returns the team that may read the audit record of the current command, or null for none.
    private @Nullable Team auditedTeam(Command command) {
        return switch (command) {
            case AuthChange change -> TeamDelegation.teamOf(pendingState.auth(), change, modules.caller());
            case Command.ModuleRequest request -> modules.teamOf(request);
            case Command.Batch(var commands)
            when pendingState.membership().featureLevel() >= FeatureLevel.THIRD
                    && commands.size() == 1
                    && commands.getFirst() instanceof Command.Transaction transaction
                    && transaction.success().size() == 1
                    && transaction.success().getFirst() instanceof Command.DeleteRange delete ->
                pendingState.auth().teams().ofKeys(delete.range());
            case Command.RecordAudit(var action)
            when action.isRefusal() ->
                pendingState
                        .auth()
                        .teams()
                        .onlyOfUser(Objects.requireNonNullElse(modules.caller().user(), ""));
            default -> null;
        };
    }

    private @Nullable Failure refusal(Command command) {
        if (pendingState.log().site().role() != SiteRole.PRIMARY && !SiteApplier.isForAnyRole(command)) {
            return Failure.NOT_PRIMARY;
        }
        var refusal = pendingState.auth().isEnabled() ? modules.authorizer().check(command) : null;
        return refusal == null && !pendingState.alarms().isEmpty()
                ? AlarmPolicy.refusal(pendingState.alarms(), pendingState.membership(), command.unwrap())
                : refusal;
    }

    private CommandResult execute(Command command) {
        var commandResult = charged(command);
        if (budget.isEnforced() && budget.excess() instanceof WorkBudget.Excess caught) {
            throw budget.exceeded(caught);
        }
        pendingState.endCommand();
        return commandResult;
    }

    /// Applies a command, and counts the keys that it writes against the stored-bytes limit of its
    /// user, if it has a user.
    private CommandResult charged(Command command) {
        if (!(command instanceof Command.Authenticated(var user, var others, var _, var inner))
                || !pendingState.auth().isEnabled()) {
            return command instanceof Command.Audited audited ? charged(audited.command()) : change(command.unwrap());
        }
        if (others.size() == 1
                && Team.isOwnRole(others.getFirst())
                && pendingState.auth().permissions(user).isRoot()) {
            return pendingState.accounts().onAccount(User.account(others.getFirst()), () -> change(inner));
        }
        var result = storedBytes.apply(
                pendingState.auth().permissions(user), AlarmPolicy.takesSpace(inner), () -> change(inner));
        return result == null ? failed(Failure.STORED_BYTES_LIMIT) : result;
    }

    /// Applies a command without completing the revision, so that further commands of a batch can
    /// share the revision.
    private CommandResult change(Command command) {
        return switch (command) {
            case Command.Put put -> keys.apply(put);
            case Command.DeleteRange delete -> keys.apply(delete);
            case Command.Transaction transaction -> keys.apply(transaction);
            case Command.ModuleRequest moduleRequest -> modules.apply(moduleRequest);
            case Command.Batch batch -> batches.apply(batch);
            case Command.Compact compact -> compact(compact);
            case Command.GrantLease grant -> grant(grant);
            case Command.RevokeLease revoke -> revoke(revoke);
            case Command.ExpireLeases expire -> expire(expire);
            case MembershipChange change -> {
                var failure = members.apply(change);
                yield failure == null ? new CommandResult.Done(pendingState.revision()) : failed(failure);
            }
            case SiteChange change ->
                sites.apply(change) ? new CommandResult.Done(pendingState.revision()) : failed(Failure.NOT_PRIMARY);
            case Command.CheckState _ -> new CommandResult.Done(pendingState.revision());
            case Command.RaiseFeatureLevel(var level) -> {
                raiseFeatureLevel(level);
                yield new CommandResult.Done(pendingState.readRevision());
            }
            case Command.RaiseAlarm(var memberAlarm) -> {
                pendingState.log().raise(memberAlarm);
                yield new CommandResult.Alarms(pendingState.revision(), List.of(memberAlarm));
            }
            case Command.ClearAlarm(var memberAlarm) ->
                new CommandResult.Alarms(
                        pendingState.revision(),
                        pendingState.log().clear(memberAlarm) ? List.of(memberAlarm) : List.of());
            case AuthChange change -> changeAuth(change);
            case Command.RecordAudit _, Command.MoveLeader _, Command.AcceptClockJump _ ->
                new CommandResult.Done(pendingState.revision());
            case Command.Authenticated _, Command.Audited _ ->
                throw new StoreInvariant.Violation("an unwrapped command has no user and no audit record");
        };
    }

    private void raiseFeatureLevel(int level) {
        int oldLevel = pendingState.membership().featureLevel();
        pendingState.membership(pendingState.membership().raisedTo(level));
        // The data of a standby changes only with its primary's entries, and so with the primary's level.
        if (level > oldLevel
                && level >= FeatureLevel.THIRD
                && pendingState.log().site().role() == SiteRole.PRIMARY) {
            modules.featureLevelRaised(oldLevel);
        }
    }

    private CommandResult changeAuth(AuthChange change) {
        AuthState before = pendingState.auth();
        boolean deletesKeys = !budget.isOfFirstLevel()
                && (change instanceof AuthChange.DeleteUser || change instanceof AuthChange.DeleteTeam);
        if (deletesKeys && before.teams().isUnrestricted(modules.caller())) {
            budget.lift();
        }
        // A change of users cannot be undone, so the search must meet the budget first. Root is only charged.
        List<Bytes> accessKeys = deletesKeys ? keys.accessKeys() : List.of();
        if (auth.apply(change, modules.caller()) instanceof Failure failure) {
            return failed(failure);
        }
        if (!accessKeys.isEmpty()) {
            // These secrets would be valid for later users of the same names. Their deletion is charged, but must not
            // fail.
            budget.lift();
            accessKeys.stream()
                    .filter(StoredAccessKeys.orphanedBy(before, pendingState.auth()))
                    .forEach(key -> keys.apply(new Command.DeleteRange(KeyRange.single(key), false)));
        }
        return new CommandResult.Done(pendingState.readRevision());
    }

    private CommandResult.Failed failed(Failure failure) {
        return new CommandResult.Failed(pendingState.revision(), failure);
    }

    private CommandResult compact(Command.Compact compact) {
        if (compact.revision() > pendingState.revision()) {
            return failed(Failure.FUTURE_REVISION);
        }
        boolean isAll = compact.keyspace() == Command.Compact.ALL_KEYSPACES;
        if (!pendingState.compact(isAll ? KeyspaceId.CLIENTS : compact.keyspace(), compact.revision())) {
            return failed(Failure.COMPACTED);
        }
        if (isAll) {
            pendingState.modules().forEach(module -> pendingState.compact(module.number(), compact.revision()));
        }
        return new CommandResult.Compacted(pendingState.revision());
    }

    private CommandResult grant(Command.GrantLease grant) {
        if (pendingState.lease(grant.id()) != null) {
            return failed(Failure.LEASE_EXISTS);
        }
        pendingState
                .leases()
                .grant(grant.id(), grant.ttl().toMillis(), pendingState.index(), modules.ownerOfNewLease(false));
        return new CommandResult.LeaseGranted(pendingState.revision(), grant.id(), grant.ttl());
    }

    private CommandResult revoke(Command.RevokeLease revoke) {
        if (pendingState.lease(revoke.id()) == null || modules.isConcealed(revoke.id())) {
            return failed(Failure.LEASE_NOT_FOUND);
        }
        modules.endLease(revoke.id(), false);
        return new CommandResult.LeaseRevoked(pendingState.readRevision());
    }

    private CommandResult expire(Command.ExpireLeases expire) {
        // Ignore an expiry that an earlier leader proposed: a new leader restarts the TTL of every lease.
        List<Long> ids = expire.leaderTerm() < pendingState.term() ? List.of() : expire.ids();
        budget.lift();
        for (long id : ids) {
            var lease = pendingState.lease(id);
            if (lease != null && lease.grantIndex <= expire.asOfIndex()) {
                modules.endLease(id, true);
                pendingState.endCommand();
                if (budget.isSpent()) {
                    // The leader will propose the remaining leases again.
                    break;
                }
            }
        }
        return new CommandResult.Done(pendingState.revision());
    }
}
