package io.althing.feature.registry.state;

import io.althing.feature.registry.state.RegistryKeys.SpellingIndex;
import io.althing.feature.registry.state.RegistryResponse.Reason;
import io.althing.feature.registry.state.RequestLimits.RefusedException;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.Node;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.module.Workspace;
import org.jspecify.annotations.Nullable;

/// Executes operations. Each makes all its checks before it changes anything.
final class RegistryWriter {
    private final Workspace keys;
    private final RegistryView view;
    private final RecordChanges changes;
    private final LeaseEnds leaseEnds;

    RegistryWriter(Workspace keys) {
        this.keys = keys;
        this.view = new RegistryView(keys);
        this.changes = new RecordChanges(keys);
        this.leaseEnds = new LeaseEnds(keys, changes);
    }

    void execute(RegistryOperation operation) throws RefusedException {
        RequestLimits.check(operation);
        switch (operation) {
            case RegistryOperation.PutNode(var node, var ifRevision) -> {
                checkRevision(view.node(node.name()), ifRevision, node.name());
                putNode(node);
            }
            case RegistryOperation.DeleteNode(var name, var ifRevision) -> {
                checkRevision(node(name), ifRevision, name);
                changes.deleteNode(name);
            }
            case RegistryOperation.PutInstance put -> putInstance(put);
            case RegistryOperation.DeleteInstance(var id, var ifRevision) -> {
                checkRevision(InstanceRecord.registered(instance(id)), ifRevision, id.name());
                changes.deleteInstance(id);
            }
            case RegistryOperation.DeleteOwnInstance(var id, var lease) -> {
                if (instance(id).lease() != lease) {
                    throw new RefusedException(Reason.NO_SUCH_INSTANCE, id.name());
                }
                changes.deleteInstance(id);
            }
            case RegistryOperation.SetState(var id, var state) -> changes.instances.setState(instance(id), state);
            case RegistryOperation.OverrideState(var id, var state) ->
                changes.instances.overrideState(instance(id), state);
            case RegistryOperation.LoseOwner(var lease) -> {
                checkLease(lease, Long.toHexString(lease));
                leaseEnds.ownerLost(lease);
            }
            case RegistryOperation.PutCheck(var check, var ifRevision) -> putCheck(check, ifRevision);
            case RegistryOperation.DeleteCheck(var id, var ifRevision) -> {
                var pair = check(id);
                checkRevision(CheckRecord.registered(pair), ifRevision, id.name());
                changes.removeCheck(pair);
            }
            case RegistryOperation.ReportHealth(var id, var health, var output) ->
                changes.report(check(id), health, output);
            case RegistryOperation.LinkLease link -> linkLease(link);
            case RegistryOperation.ConfirmDrain(var id, var member) -> confirmDrain(instance(id), member);
            case RegistryOperation.RunChecks(var member, var lease) -> {
                checkLease(lease, Long.toHexString(member));
                keys.put(RegistryKeys.key(RegistryKeys.RUNNER, member), Bytes.EMPTY, lease);
            }
        }
        leaseEnds.endLinked();
    }

    private static void checkRevision(@Nullable Registered<?> registered, long ifRevision, String name)
            throws RefusedException {
        long revision = registered == null ? 0 : registered.changeRevision();
        if (ifRevision != RegistryOperation.ANY && ifRevision != revision) {
            throw new RefusedException(Reason.CHANGED, name);
        }
    }

    private Registered<Node> node(String name) throws RefusedException {
        var node = view.node(name);
        if (node == null) {
            throw new RefusedException(Reason.NO_SUCH_NODE, name);
        }
        return node;
    }

    private KeyValue instance(InstanceId id) throws RefusedException {
        var pair = InstanceRecord.find(id, keys);
        if (pair == null) {
            throw new RefusedException(Reason.NO_SUCH_INSTANCE, id.name());
        }
        return pair;
    }

    private KeyValue check(CheckId id) throws RefusedException {
        var pair = CheckRecord.find(id, keys);
        if (pair == null) {
            throw new RefusedException(Reason.NO_SUCH_CHECK, id.name());
        }
        return pair;
    }

    /// The registry ends its own timers without a look at other keys. After a restore from a snapshot they
    /// are known only by their keys.
    private void checkLease(long lease, String name) throws RefusedException {
        if (!keys.hasClientLease(lease) || keys.leaseKeys(lease).stream().anyMatch(RegistryKeys::isTimed)) {
            throw new RefusedException(Reason.NO_SUCH_LEASE, name);
        }
    }

    private void putNode(Node node) {
        var key = RegistryKeys.key(RegistryKeys.NODE, node.name());
        var value = NodeRecord.encode(node);
        var before = keys.get(key);
        if (before == null || !before.value().equals(value)) {
            keys.put(key, value);
            SpellingIndex.add(key, keys);
            changes.revisions.nodes();
            changes.revisions.node(node.name());
            changes.instances.nodeChanged(node);
        }
    }

    private void putInstance(RegistryOperation.PutInstance put) throws RefusedException {
        var id = put.instance().id();
        var node = node(id.node());
        checkRevision(view.instance(id), put.ifRevision(), id.name());
        if (put.lease() != 0) {
            checkLease(put.lease(), id.name());
        }
        var spellings = view.spellingsOfService(put.instance().service());
        if (spellings.size() >= RegistryRequest.SPELLINGS_MAX
                && !spellings.contains(put.instance().service())) {
            throw new RefusedException(Reason.TOO_MANY_SPELLINGS, put.instance().service());
        }
        changes.restartOverdueChecks(id, put.instance().service());
        changes.brake.returned(put.instance().service(), id, ExpiryBrake.OWNER);
        changes.instances.put(put.instance(), put.state(), put.lease(), node.value());
    }

    private void putCheck(Check check, long ifRevision) throws RefusedException {
        var id = check.id();
        node(id.node());
        if (!check.instance().isEmpty()) {
            instance(new InstanceId(id.node(), check.instance()));
        }
        checkRevision(view.check(id), ifRevision, id.name());
        changes.putCheck(check);
    }

    private void linkLease(RegistryOperation.LinkLease link) throws RefusedException {
        node(link.node());
        checkLease(link.lease(), link.node());
        for (String name : link.checks()) {
            if (CheckRecord.health(check(new CheckId(link.node(), name))) == Health.CRITICAL) {
                throw new RefusedException(Reason.CHECK_IS_CRITICAL, name);
            }
        }
        changes.linkedLeases.link(link.lease(), link.node(), link.checks());
    }

    private void confirmDrain(KeyValue pair, long member) {
        var id = InstanceRecord.id(pair.key());
        var key = RegistryKeys.key(RegistryKeys.DRAIN, member, id.node(), id.name());
        if (InstanceRecord.decode(pair).state() == InstanceState.DRAINING && keys.get(key) == null) {
            keys.put(key, Bytes.EMPTY);
        }
    }

    /// Called before the store deletes the keys that are still attached to the lease.
    void leaseEnded(long lease, boolean isExpiry) {
        leaseEnds.ended(lease, isExpiry);
        leaseEnds.endLinked();
    }
}
