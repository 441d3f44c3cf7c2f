package io.althing.feature.registry.state;

import io.althing.feature.registry.state.model.KubernetesNames;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.platform.state.Refusal;
import io.althing.platform.state.RefusalException;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.Team;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.HistoryPolicy;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;

/// The state machine of the service registry.
public final class RegistryModule extends TypedStateMachine<RegistryRequest> {
    public static final int NUMBER = 3;
    public static final RegistryModule MACHINE = new RegistryModule(true);

    /// The variant of this state machine that maintains the copy of another cluster's registry in a
    /// [io.althing.platform.state.Subspace]. A copy has no timers, because its source decides what
    /// is overdue and which checks are flapping.
    public static final RegistryModule COPY = new RegistryModule(false);

    private final boolean hasTimers;

    private RegistryModule(boolean hasTimers) {
        super(NUMBER, "registry", RegistryRequest.class, RegistryTables.TABLES);
        this.hasTimers = hasTimers;
    }

    @Override
    public KeyRange authoredKeys() {
        return RegistryTables.INSTANCES.all().range();
    }

    @Override
    public HistoryPolicy history() {
        return HistoryPolicy.FOR_PEOPLE;
    }

    /// A member's report counts for the owner of the check. A worse health is always recorded.
    @Override
    public long historyAccount(Command.ModuleRequest request, long caller, KeyspaceView keys) {
        List<RegistryOperation> operations = caller == 0 ? operationOf(request).operations() : List.of();
        if (operations.size() != 1 || !(operations.getFirst() instanceof RegistryOperation.ReportHealth report)) {
            return caller == 0 ? Team.accountOfName(kubernetesNamespace(operations)) : caller;
        }
        var view = new RegistryView(keys);
        var check = report.check().name().equals(MemberCheck.NAME) ? null : view.check(report.check());
        return check == null || report.health().compareTo(check.value().health()) > 0
                ? 0
                : view.accountOf(report.check());
    }

    /// Returns the namespace if the operations only register Kubernetes Services of one namespace,
    /// and otherwise an empty text. The team of the namespace pays for this work of a controller.
    private static String kubernetesNamespace(List<RegistryOperation> operations) {
        List<String> namespaces = operations.stream()
                .filter(each -> !(each instanceof RegistryOperation.DeleteInstance))
                .map(each -> each instanceof RegistryOperation.PutInstance put
                        ? put.instance().service()
                        : each instanceof RegistryOperation.PutNode(var node, var _)
                                        && node.labels().containsKey(KubernetesNames.NAMESPACE_LABEL)
                                ? node.name()
                                : "")
                .map(KubernetesNames::namespaceOf)
                .distinct()
                .toList();
        return namespaces.size() == 1 ? namespaces.getFirst() : "";
    }

    /// Executes the operations in order, and stops at the first one that is rejected. The caller
    /// must then roll back the changes of the earlier operations.
    @Override
    public RegistryResponse execute(RegistryRequest request, Workspace keys) {
        List<RegistryOperation> operations = request.operations();
        if (operations.size() > RegistryRequest.OPERATIONS_MAX) {
            return new RegistryResponse.Refused(RegistryResponse.Reason.TOO_LARGE, RegistryRequest.OPERATIONS_MAX, "");
        }
        if (isAboutHealthOrMember(request)) {
            keys.useQuotaReserve();
        }
        boolean mayBeForTeam = hasTimers && keys.hasShares() && !keys.isChargedToCaller();
        long team = mayBeForTeam ? keys.teamAccountOf(kubernetesNamespace(operations)) : 0;
        if (keys.isAccountOverdrawn(team)) {
            return new RegistryResponse.Refused(
                    RegistryResponse.Reason.FULL, 0, "the team is far above its limit stored-bytes: delete some data");
        }
        return team == 0 ? write(operations, keys) : keys.onAccount(team, () -> write(operations, keys));
    }

    private RegistryResponse write(List<RegistryOperation> operations, Workspace keys) {
        var writer = new RegistryWriter(keys, hasTimers);
        for (int i = 0; i < operations.size(); i++) {
            try {
                writer.execute(operations.get(i));
            } catch (RefusalException e) {
                Refusal refusal = e.refusal();
                return new RegistryResponse.Refused((RegistryResponse.Reason) refusal.reason(), i, refusal.message());
            }
        }
        writer.finish();
        return new RegistryResponse.Done(keys.revision());
    }

    /// Returns whether a request only puts checks, as the first report of a failure does, or
    /// registers a member, without whose node Consul's clients cannot create sessions.
    private static boolean isAboutHealthOrMember(RegistryRequest request) {
        List<RegistryOperation> operations = request.operations();
        return !operations.isEmpty() && operations.stream().allMatch(RegistryOperation.PutCheck.class::isInstance)
                || operations.stream()
                        .anyMatch(each -> each instanceof RegistryOperation.PutCheck put
                                && put.check().id().name().equals(MemberCheck.NAME));
    }

    @Override
    public void leaseEnded(long lease, boolean isExpiry, Workspace keys) {
        new RegistryWriter(keys, hasTimers).leaseEnded(lease, isExpiry);
    }

    /// Returns true also for a request that only writes nodes, checks or their health, so that such
    /// a request from a member is never refused as too much work. The health of a node must be
    /// recorded, however many instances that updates. The same holds for the removal of a former
    /// member's node, which begins with the deletion of its [MemberCheck].
    @Override
    protected boolean isOfController(RegistryRequest request, KeyspaceView keys) {
        return request.operations().stream()
                        .allMatch(each -> each instanceof RegistryOperation.ReportHealth
                                || each instanceof RegistryOperation.PutCheck
                                || each instanceof RegistryOperation.PutNode)
                || isRemovalOfMember(request.operations())
                || super.isOfController(request, keys);
    }

    private static boolean isRemovalOfMember(List<RegistryOperation> operations) {
        return operations.size() == 2
                && operations.getFirst() instanceof RegistryOperation.DeleteCheck(var check, var _)
                && check.name().equals(MemberCheck.NAME)
                && operations.getLast() instanceof RegistryOperation.DeleteNode;
    }

    @Override
    protected boolean takesSpace(RegistryRequest request) {
        return request.takesSpace();
    }

    @Override
    protected List<RangePermission> permissionsOf(RegistryRequest request, KeyspaceView keys) {
        var names = new RegistryNames(keys);
        request.operations().forEach(names::add);
        var permissions = new ArrayList<>(RangePermission.writing(names.all()));
        if (names.isForMembers()) {
            permissions.addAll(ONLY_CONTROLLERS);
        }
        return permissions;
    }

    @Override
    public List<Bytes> namesOf(long lease, KeyspaceView keys) {
        var names = new RegistryNames(keys);
        names.addAttached(lease);
        return names.all();
    }

    @Override
    protected void check(KeyspaceView keys) {
        new RegistryInvariants(keys, hasTimers).check();
    }
}
