package io.althing.feature.registry.state;

import io.althing.feature.registry.state.RegistryKeys.SpellingIndex;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.store.data.KeyValue;
import io.althing.store.module.Workspace;

/// Changes of records with all that follows from them: an instance leaves with its checks, shows their
/// health, and ends the leases that are linked to them.
final class RecordChanges {
    private static final int ALL = Integer.MAX_VALUE;

    private final Workspace keys;
    final ChangeRevisions revisions;
    final InstanceWriter instances;
    final ExpiryBrake brake;
    final LinkedLeases linkedLeases;
    private final CheckWriter checks;

    RecordChanges(Workspace keys) {
        this.keys = keys;
        this.revisions = new ChangeRevisions(keys);
        this.instances = new InstanceWriter(keys, revisions);
        this.checks = new CheckWriter(keys, revisions);
        this.brake = new ExpiryBrake(keys);
        this.linkedLeases = new LinkedLeases(keys);
    }

    void deleteNode(String name) {
        instances.on(name).forEach(this::deleteInstance);
        keys.range(RegistryKeys.range(RegistryKeys.CHECK, name), ALL).forEach(this::deleteCheck);
        linkedLeases.nodeEnded(name);
        SpellingIndex.delete(RegistryKeys.key(RegistryKeys.NODE, name), keys);
        keys.delete(RegistryKeys.key(RegistryKeys.NODE_CHANGE, name));
        revisions.nodes();
    }

    /// Does nothing if it does not exist any more.
    void deleteInstance(InstanceId id) {
        var pair = InstanceRecord.find(id, keys);
        if (pair != null) {
            keys.range(RegistryKeys.range(RegistryKeys.CHECK, id.node(), id.name()), ALL)
                    .forEach(this::deleteCheck);
            instances.delete(InstanceRecord.decode(pair));
        }
    }

    /// Removes an instance whose owner did not ask for that, and may register it again.
    void loseInstance(InstanceId id) {
        var pair = InstanceRecord.find(id, keys);
        if (pair != null) {
            instances.retainOverride(InstanceRecord.service(pair.key()), id);
            deleteInstance(id);
        }
    }

    /// Call it before an instance is registered. If it was in another service, that one forgets what is
    /// overdue, so these checks need timers again: without, they would never become critical.
    void restartOverdueChecks(InstanceId id, String newService) {
        var index = keys.get(RegistryKeys.serviceOf(id));
        String service = index == null ? newService : index.value().toString();
        if (service.equals(newService)) {
            return;
        }
        for (KeyValue overdue : keys.range(ExpiryBrake.overdue(service, id), ALL)) {
            String name = ExpiryBrake.check(overdue.key());
            var pair = name.equals(ExpiryBrake.OWNER) ? null : CheckRecord.find(new CheckId(id.node(), name), keys);
            if (pair != null) {
                var record = CheckRecord.decode(pair);
                report(pair, record.reported(), record.check().output());
            }
        }
    }

    /// Follows a change of the checks of an instance, or of what is overdue.
    void updateInstance(InstanceId id) {
        var pair = InstanceRecord.find(id, keys);
        if (pair != null) {
            instances.update(pair);
        }
    }

    /// Registers a check of an instance that exists, or replaces it.
    void putCheck(Check check) {
        var old = CheckRecord.find(check.id(), keys);
        if (old != null && !CheckRecord.instance(old.key()).equals(check.instance())) {
            removeCheck(old);
        }
        boolean wasOverdue = returned(check);
        var healthBefore = healthOfNode(check.id());
        if (checks.put(check) || wasOverdue) {
            checkChanged(check.id(), check.instance(), healthBefore);
        }
    }

    void report(KeyValue pair, Health health, String output) {
        var check = CheckRecord.decode(pair).check();
        boolean wasOverdue = returned(check);
        var healthBefore = healthOfNode(check.id());
        if (checks.report(pair, health, output) || wasOverdue) {
            checkChanged(check.id(), check.instance(), healthBefore);
        }
    }

    /// @return whether the check was overdue
    private boolean returned(Check check) {
        var id = new InstanceId(check.id().node(), check.instance());
        var service = keys.get(RegistryKeys.serviceOf(id));
        return service != null
                && brake.returned(service.value().toString(), id, check.id().name());
    }

    /// Gives a check that stopped flapping the health that was reported last.
    void restoreCheck(CheckId id) {
        var pair = CheckRecord.find(id, keys);
        var healthBefore = healthOfNode(id);
        if (pair != null && checks.restore(pair)) {
            checkChanged(id, CheckRecord.instance(pair.key()), healthBefore);
        }
    }

    void removeCheck(KeyValue pair) {
        var check = CheckRecord.decode(pair).check();
        returned(check);
        var healthBefore = healthOfNode(check.id());
        deleteCheck(pair);
        checkChanged(check.id(), check.instance(), healthBefore);
    }

    private Health healthOfNode(CheckId check) {
        return InstanceWriter.health(check.node(), "", keys);
    }

    private void deleteCheck(KeyValue pair) {
        checks.delete(pair);
        var id = CheckRecord.id(pair.key());
        linkedLeases.checkEnded(id.node(), id.name());
    }

    /// @param healthBefore of the node
    private void checkChanged(CheckId id, String instance, Health healthBefore) {
        var pair = CheckRecord.find(id, keys);
        if (pair != null && CheckRecord.health(pair) == Health.CRITICAL) {
            linkedLeases.checkEnded(id.node(), id.name());
        }
        if (!instance.isEmpty()) {
            updateInstance(new InstanceId(id.node(), instance));
            return;
        }
        if (!id.name().equals(MemberCheck.NAME) && healthOfNode(id) == healthBefore) {
            instances.nodeChecksChanged(id.node());
            return;
        }
        var node = NodeRecord.find(id.node(), keys);
        if (node != null) {
            instances.nodeChanged(NodeRecord.registered(node).value());
        }
    }
}
