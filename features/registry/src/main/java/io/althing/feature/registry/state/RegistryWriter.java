package io.althing.feature.registry.state;

import static io.althing.feature.registry.state.RegistryTables.DRAINS;
import static io.althing.feature.registry.state.RegistryTables.NODES;
import static io.althing.feature.registry.state.RegistryTables.RUNNERS;

import io.althing.feature.registry.state.RegistryResponse.Reason;
import io.althing.feature.registry.state.RegistryTables.CheckKey;
import io.althing.feature.registry.state.RegistryTables.Drain;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.Node;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.platform.state.Empty;
import io.althing.platform.state.Row;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Validates the operations of a request against the current state, and executes them.
final class RegistryWriter {
    private final Workspace keys;
    private final RegistryView view;
    private final RecordChanges changes;
    private final LeaseEnds leaseEnds;
    private final boolean isCopy;

    /// @param hasTimers whether checks get timers; false for the copy of another cluster's registry
    RegistryWriter(Workspace keys, boolean hasTimers) {
        this.keys = keys;
        this.view = new RegistryView(keys);
        this.changes = new RecordChanges(keys, hasTimers);
        this.leaseEnds = new LeaseEnds(keys, changes);
        this.isCopy = !hasTimers;
    }

    void execute(RegistryOperation operation) {
        RequestLimits.check(operation);
        if (operation instanceof RegistryOperation.PutCheck
                || operation instanceof RegistryOperation.DeleteCheck
                || operation instanceof RegistryOperation.ReportHealth) {
            changes.postponeUpdates();
        } else {
            changes.updatePostponed();
        }
        change(operation);
        if (changes.linkedLeases.hasNext()) {
            changes.updatePostponed();
            leaseEnds.endLinked();
        }
    }

    private void change(RegistryOperation operation) {
        switch (operation) {
            case RegistryOperation.PutNode(var node, var ifRevision) -> {
                checkRevision(() -> view.node(node.name()), ifRevision, node.name());
                changes.putNode(node);
            }
            case RegistryOperation.DeleteNode(var name, var ifRevision)
            when ifRevision == RegistryOperation.DeleteNode.IF_EMPTY_SHARED -> changes.mayBeEmpty(name);
            case RegistryOperation.DeleteNode(var name, var ifRevision) -> {
                requireNode(name);
                checkRevision(() -> view.node(name), ifRevision, name);
                changes.deleteNode(name);
            }
            case RegistryOperation.PutInstance put -> putInstance(put);
            case RegistryOperation.DeleteInstance(var id, var ifRevision) -> {
                requireInstance(id);
                checkRevision(() -> view.instance(id), ifRevision, id.name());
                changes.deleteInstance(id);
            }
            case RegistryOperation.DeleteOwnInstance(var id, var lease) -> {
                if (instance(id).lease() != lease) {
                    throw Reason.NO_SUCH_INSTANCE.about(id.name());
                }
                changes.deleteInstance(id);
            }
            case RegistryOperation.SetState(var id, var state) -> changes.instances.setState(instance(id), state);
            case RegistryOperation.OverrideState(var id, var state) ->
                changes.instances.overrideState(instance(id), state);
            case RegistryOperation.AdjustInstance(var id, var adjustment, var isReset) ->
                changes.instances.adjust(instance(id), adjustment, isReset);
            case RegistryOperation.LoseOwner(var lease) -> {
                checkLease(lease, Long.toHexString(lease));
                leaseEnds.ownerLost(lease);
            }
            case RegistryOperation.PutCheck(var check, var ifRevision) -> putCheck(check, ifRevision);
            case RegistryOperation.DeleteCheck(var id, var ifRevision) -> {
                var check = check(id);
                checkRevision(() -> CheckRecord.registered(check), ifRevision, id.name());
                changes.removeCheck(check);
            }
            case RegistryOperation.ReportHealth(var id, var health, var output) ->
                changes.report(check(id), health, output);
            case RegistryOperation.LinkLease link -> linkLease(link);
            case RegistryOperation.ConfirmDrain(var id, var member) -> confirmDrain(new Drain(id, member));
            case RegistryOperation.RunChecks(var member, var lease) -> {
                checkLease(lease, Long.toHexString(member));
                RUNNERS.put(keys, member, Empty.VALUE, lease);
            }
        }
    }

    /// Ends a request. Empty nodes are deleted only now, because a later operation of the same
    /// request may use the node again. A copy deletes a node only when its source does.
    void finish() {
        changes.updatePostponed();
        if (!isCopy) {
            changes.deleteEmptySharedNodes();
        }
        changes.instances.tags.write();
        if (!isCopy && changes.revisions.hasChanges()) {
            HistoryMark.recordChange(keys);
        }
    }

    private static void checkRevision(Supplier<@Nullable Registered<?>> read, long ifRevision, String name) {
        if (ifRevision == RegistryOperation.ANY) {
            return;
        }
        Registered<?> registered = read.get();
        if (ifRevision != (registered == null ? 0 : registered.changeRevision())) {
            throw Reason.CHANGED.about(name);
        }
    }

    private Node node(String name) {
        return existing(NODES.get(keys, name), Reason.NO_SUCH_NODE, name);
    }

    /// Checks that a node exists without decoding it, which a request may need a thousand times.
    private void requireNode(String name) {
        if (!NODES.contains(keys, name)) {
            throw Reason.NO_SUCH_NODE.about(name);
        }
    }

    private void requireInstance(InstanceId id) {
        if (RegistryTables.ownerOf(RegistryTables.INSTANCE_NAMES, id.node(), id.name(), keys) == null) {
            throw Reason.NO_SUCH_INSTANCE.about(id.name());
        }
    }

    private ServiceInstance instance(InstanceId id) {
        return existing(RegistryTables.findInstance(id, keys), Reason.NO_SUCH_INSTANCE, id.name())
                .value();
    }

    private Row<CheckKey, CheckRecord> check(CheckId id) {
        return existing(RegistryTables.findCheck(id, keys), Reason.NO_SUCH_CHECK, id.name());
    }

    private static <T> T existing(@Nullable T found, Reason reason, String name) {
        if (found == null) {
            throw reason.about(name);
        }
        return found;
    }

    private void checkLease(long lease, String name) {
        if (!keys.hasClientLease(lease)) {
            throw Reason.NO_SUCH_LEASE.about(name);
        }
    }

    private void putInstance(RegistryOperation.PutInstance put) {
        var id = put.instance().id();
        String service = put.instance().service();
        Node node = node(id.node());
        checkRevision(() -> view.instance(id), put.ifRevision(), id.name());
        if (put.lease() != 0) {
            checkLease(put.lease(), id.name());
        }
        List<String> spellings = view.spellingsOfService(service);
        if (spellings.size() >= RegistryRequest.SPELLINGS_MAX && !spellings.contains(service)) {
            throw Reason.TOO_MANY_SPELLINGS.about(service);
        }
        if (RegistryTables.INSTANCE_NAMES.where(id.node()).isFull(keys, RegistryRequest.INSTANCES_PER_NODE_MAX)
                && view.instance(id) == null) {
            throw Reason.FULL.about("the node " + id.node() + " has " + RegistryRequest.INSTANCES_PER_NODE_MAX
                    + " instances, which is the limit, or your team has its share of them: use another node");
        }
        changes.putInstance(put.instance(), put.state(), put.lease(), node);
    }

    private void putCheck(Check check, long ifRevision) {
        var id = check.id();
        requireNode(id.node());
        if (!check.instance().isEmpty()) {
            requireInstance(new InstanceId(id.node(), check.instance()));
        }
        checkRevision(() -> view.check(id), ifRevision, id.name());
        var toRun = RegistryTables.CHECKS_TO_RUN.all();
        // Counting is charged to the request, so a cluster without shares counts only once.
        int before = keys.hasShares() ? toRun.count(keys) : 0;
        changes.putCheck(check);
        if (toRun.isFull(keys, RegistryRequest.CHECKS_TO_RUN_MAX + 1) && (before == 0 || toRun.count(keys) > before)) {
            throw Reason.FULL.about("the members run " + RegistryRequest.CHECKS_TO_RUN_MAX
                    + " health checks, which is the limit, or your team has its share of them:"
                    + " let agents run the checks, or use a TTL");
        }
    }

    private void linkLease(RegistryOperation.LinkLease link) {
        requireNode(link.node());
        checkLease(link.lease(), link.node());
        for (String name : link.checks()) {
            if (check(new CheckId(link.node(), name)).value().check().health() == Health.CRITICAL) {
                throw Reason.CHECK_IS_CRITICAL.about(name);
            }
        }
        changes.linkedLeases.link(link.lease(), link.node(), link.checks());
    }

    private void confirmDrain(Drain drain) {
        if (instance(drain.instance()).state() == InstanceState.DRAINING && !DRAINS.contains(keys, drain)) {
            DRAINS.add(keys, drain);
        }
    }

    /// Updates the registry for an ending lease. It runs before the store deletes the rows that are
    /// still attached to the lease.
    void leaseEnded(long lease, boolean isExpiry) {
        leaseEnds.ended(lease, isExpiry);
        leaseEnds.endLinked();
        finish();
    }
}
