package io.althing.store;

import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.LeaseOwner;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.Team;
import io.althing.store.auth.TeamRules;
import io.althing.store.auth.User;
import io.althing.store.auth.UserPermissions;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.FullDisks;
import io.althing.store.command.Authorizer;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.GrowthLimit;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.ModulePermissions;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.KeyRange;
import io.althing.store.data.UnreadableDataException;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.keyspace.LeaseEntry;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import io.althing.store.module.WriteGuard;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Passes requests to the state machine modules. Also ends leases, because the keys of a lease can
/// be in the keyspace of any module.
final class ModuleApplier implements ModuleWorkspace.CommandScope, ModulePermissions {
    /// The charge for notifying all modules of the end of a lease, each within a savepoint.
    private static final int LEASE_END_STEPS = 300;

    private final PendingState pendingState;
    private final FailureContainment containment;

    /// One workspace for each module, sorted by module number.
    private final List<ModuleWorkspace> workspaces = new ArrayList<>();

    /// The user of the current command, or empty if the command has no user.
    private String user = "";

    /// The permissions that the current command has looked up. They stay the same until it ends,
    /// so that a command which changes a role does not depend on what is cached.
    private final Map<String, UserPermissions> permissions = new TreeMap<>();

    /// The workspace of the module that is a [WriteGuard]; null if there is none.
    private final @Nullable ModuleWorkspace guard;

    /// Whether the current command may write read-only names.
    private boolean isAdmitted;

    ModuleApplier(PendingState pendingState, StateMachineModules modules, FailureContainment containment) {
        this.containment = containment;
        this.pendingState = pendingState;
        for (int i = 0; i < modules.all().size(); i++) {
            var keyspace = pendingState.modules().get(i);
            workspaces.add(new ModuleWorkspace(modules.all().get(i), keyspace, pendingState, this));
        }
        this.guard = workspaces.stream()
                .filter(each -> each.module instanceof WriteGuard)
                .findFirst()
                .orElse(null);
    }

    void beginCommand(Command command) {
        Command asked = command instanceof Command.Audited audited ? audited.command() : command;
        user = asked instanceof Command.Authenticated named ? named.user() : "";
        permissions.clear();
        isAdmitted = guard != null
                && command.unwrap() instanceof Command.Batch(var commands)
                && !commands.isEmpty()
                && commands.getFirst() instanceof Command.ModuleRequest first
                && first.module() == guard.module.number();
    }

    private List<KeyRange> readOnlyNames(int keyspace) {
        ModuleWorkspace own = guard;
        if (own == null || isAdmitted || own.keyspace.keys().size() == 0) {
            return List.of();
        }
        return pendingState.budget().withoutCharge(() -> ((WriteGuard) own.module).readOnlyNames(keyspace, own));
    }

    /// Returns whether an operation writes a key that the [WriteGuard] has made read-only.
    boolean isReadOnly(KeyOperation operation) {
        List<KeyRange> names = readOnlyNames(KeyspaceId.CLIENTS);
        return !names.isEmpty()
                && (operation instanceof Command.Put put && overlaps(names, KeyRange.single(put.key()))
                        || operation instanceof Command.DeleteRange delete && overlaps(names, delete.range()));
    }

    private boolean isReadOnly(Command.ModuleRequest request, ModuleWorkspace workspace) {
        List<KeyRange> names = readOnlyNames(request.module());
        return !names.isEmpty()
                && !workspace.module.isOfController(request, workspace)
                && workspace.module.permissions(request, workspace).stream()
                        .anyMatch(
                                each -> each.access() != RangePermission.Access.READ && overlaps(names, each.range()));
    }

    private static boolean overlaps(List<KeyRange> names, KeyRange range) {
        return names.stream().anyMatch(range::overlaps);
    }

    @Override
    public Caller caller() {
        return user.isEmpty() ? Caller.ANONYMOUS : Caller.of(user);
    }

    /// Returns the only team that has all permissions for a request, or null if no team or several
    /// teams have them.
    @Nullable
    Team teamOf(Command.ModuleRequest request) {
        TeamRules teams = pendingState.auth().teams();
        List<Team> all = teams.all();
        if (all.isEmpty() || request.isTeamData()) {
            return null;
        }
        ModuleWorkspace workspace = workspace(request.module());
        if (workspace.module.auditedName(request) instanceof String name) {
            return teams.ofName(name);
        }
        List<RangePermission> needed = pendingState.budget().withoutCharge(() -> of(request));
        // Every name of a team contains the name of the team, so most teams need no closer look.
        String first = needed.isEmpty() ? "" : needed.getFirst().range().from().toString();
        List<Team> owners = all.stream()
                .filter(team -> first.contains(team.name()))
                .filter(team -> {
                    UserPermissions granted = teams.permissions(team);
                    return needed.stream().allMatch(each -> workspace.module.isGranted(each, granted));
                })
                .toList();
        return owners.size() == 1 ? owners.getFirst() : null;
    }

    /// Returns the owner for a lease that the current command grants: root if a module grants the
    /// lease for itself, otherwise the user of the command.
    @Override
    public String ownerOfNewLease(boolean isOfModule) {
        return isOfModule ? User.ROOT : LeaseOwner.of(pendingState.auth(), user).encode();
    }

    /// Returns whether the user of the current command may attach something to the lease.
    @Override
    public boolean mayUse(long lease) {
        return user.isEmpty()
                || !pendingState.auth().isEnabled()
                || authorizer().checkLease(Caller.of(user), lease) == null;
    }

    @Override
    public boolean isConcealed(long lease) {
        return pendingState.auth().hasTeams() && authorizer().isLeaseConcealed(caller(), lease);
    }

    private ModuleWorkspace workspace(int module) {
        for (ModuleWorkspace workspace : workspaces) {
            if (workspace.module.number() == module) {
                return workspace;
            }
        }
        throw new UnreadableDataException("the log has a request to state machine module " + module
                + ", which this member does not have: add it to the class path");
    }

    /// Applies a request to its module, and undoes it if it exceeds its [GrowthLimit]. The caller
    /// must still end the command in the pending state.
    CommandResult apply(Command.ModuleRequest moduleRequest) {
        var workspace = workspace(moduleRequest.module());
        if (isReadOnly(moduleRequest, workspace)) {
            return new CommandResult.Failed(pendingState.revision(), CommandResult.Failure.READ_ONLY);
        }
        if (isOfFrozenTeam(workspace.module, moduleRequest)) {
            return new CommandResult.Failed(pendingState.revision(), CommandResult.Failure.PERMISSION_DENIED);
        }
        boolean hasUsedItsReserve = moduleRequest.growthLimit() == GrowthLimit.RESERVE_FULL && workspace.hasShares();
        boolean areDisksFull = (moduleRequest.takesSpace() || hasUsedItsReserve)
                && !pendingState.alarms().isEmpty()
                && new FullDisks(pendingState.alarms(), pendingState.membership()).refusesNewData();
        GrowthLimit limit = areDisksFull ? GrowthLimit.FEATURE_FULL : moduleRequest.growthLimit();
        workspace.beginRequest();
        if (limit == GrowthLimit.NONE) {
            var response = workspace.module.apply(moduleRequest, workspace);
            return new CommandResult.ModuleResult(pendingState.readRevision(), response);
        }
        var savepoint = pendingState.savepoint();
        long bytesBefore = workspace.keyspace.liveBytes();
        int rowsBefore = workspace.keyspace.keys().size();
        int leasesBefore = pendingState.leases().count();
        ModuleResponse response;
        workspace.isGrowthLimited = true;
        try {
            response = workspace.module.apply(moduleRequest, workspace);
        } finally {
            workspace.isGrowthLimited = false;
        }
        boolean isExempt = workspace.usesReserve
                ? limit == GrowthLimit.FEATURE_FULL && !areDisksFull
                : !moduleRequest.takesSpace();
        if (isExempt || response.isRefusal() && workspace.keyspace.liveBytes() == bytesBefore) {
            return new CommandResult.ModuleResult(pendingState.readRevision(), response);
        }
        var refusal = limit.refusal(
                workspace.keyspace.liveBytes() - bytesBefore - workspace.uncountedBytes,
                workspace.keyspace.keys().size() - rowsBefore - workspace.uncountedRows,
                pendingState.leases().count() - leasesBefore);
        if (refusal == null) {
            return new CommandResult.ModuleResult(pendingState.readRevision(), response);
        }
        savepoint.run();
        if (refusal == CommandResult.Failure.STORED_BYTES_LIMIT && !user.isEmpty()) {
            pendingState
                    .accounts()
                    .countRefusal(User.account(pendingState.auth().payerOf(user)));
        }
        return new CommandResult.Failed(
                pendingState.revision(), areDisksFull ? CommandResult.Failure.NO_SPACE : refusal);
    }

    /// Permissions stop the other writes of a frozen team. They cannot stop a request that a member
    /// sends for a client.
    private boolean isOfFrozenTeam(StateMachineModule module, Command.ModuleRequest request) {
        AuthState auth = pendingState.auth();
        return auth.hasFrozenTeams()
                && !request.isTeamData()
                && module.auditedName(request) instanceof String name
                && auth.teams().ofName(name) instanceof Team team
                && auth.teams().isFrozen(team);
    }

    boolean isOfController(Command.ModuleRequest moduleRequest) {
        var workspace = workspace(moduleRequest.module());
        return workspace.module.isOfController(moduleRequest, workspace);
    }

    void endLease(long id, boolean isExpiry) {
        endLease(id, isExpiry, null);
    }

    /// Ends an existing lease, deletes its keys in all keyspaces, and notifies the modules.
    ///
    /// @param by the module that ends the lease, which is not notified; null if the lease expired
    ///     or a client revoked it
    @Override
    public void endLease(long id, boolean isExpiry, @Nullable ModuleWorkspace by) {
        boolean isCancelledTimer = by != null
                && !by.module.grantsSessions()
                && pendingState.lease(id) instanceof LeaseEntry lease
                && lease.isOfModule;
        if (!isCancelledTimer) {
            pendingState.author.leaseEnds(isExpiry);
        }
        pendingState.budget().withoutLimit(() -> {
            pendingState.budget().stepSinceLevel2(LEASE_END_STEPS);
            pendingState.endLease(id, by != null);
            for (ModuleWorkspace workspace : workspaces) {
                if (workspace != by && workspace.module.mayDependOnLeases(workspace)) {
                    containment.leaseEnds(
                            workspace.module, id, () -> workspace.module.leaseEnded(id, isExpiry, workspace));
                }
                workspace.deleteAttached(id);
            }
        });
    }

    void featureLevelRaised(int oldLevel) {
        workspaces.forEach(workspace -> workspace.module.featureLevelRaised(oldLevel, workspace));
    }

    Authorizer authorizer() {
        return new Authorizer(
                pendingState.auth(),
                lease -> pendingState.leases().keysOf(lease, KeyspaceId.CLIENTS),
                id -> pendingState.lease(id) instanceof LeaseEntry lease ? lease.owner : "",
                this);
    }

    @Override
    public List<RangePermission> ofLease(long lease) {
        var needed = new ArrayList<RangePermission>();
        for (ModuleWorkspace workspace : workspaces) {
            needed.addAll(workspace.module.leaseSpace().writing(workspace.module.namesOf(lease, workspace)));
        }
        return needed;
    }

    @Override
    public List<RangePermission> of(Command.ModuleRequest moduleRequest) {
        var workspace = workspace(moduleRequest.module());
        return workspace.module.permissions(moduleRequest, workspace);
    }

    @Override
    public UserPermissions ofUser(AuthState auth, String name) {
        return permissions.computeIfAbsent(name, _ -> auth.allPermissions(name, this::permissionsOfRole));
    }

    /// This read is not charged, because only the members that miss their cache make it.
    private List<RangePermission> permissionsOfRole(int module, String role) {
        var workspace = workspace(module);
        return pendingState.budget().withoutCharge(() -> workspace.module.permissionsOfRole(role, workspace));
    }

    @Override
    public boolean knowsDerivedNames() {
        return pendingState.membership().featureLevel() >= FeatureLevel.SECOND;
    }

    @Override
    public boolean concealsLeases() {
        return pendingState.membership().featureLevel() >= FeatureLevel.THIRD;
    }

    @Override
    public boolean isMember(String name) {
        return pendingState.membership().hasMemberNamed(name);
    }

    @Override
    public boolean isGranted(int module, RangePermission needed, UserPermissions granted) {
        pendingState.budget().lookUp(needed.range().from().length());
        return workspace(module).module.isGranted(needed, granted);
    }
}
