package io.althing.feature.registry.state;

import static io.althing.feature.registry.state.RegistryTables.ALL;
import static io.althing.feature.registry.state.RegistryTables.CHECKS;
import static io.althing.feature.registry.state.RegistryTables.INSTANCE_NAMES;
import static io.althing.feature.registry.state.RegistryTables.NODES;
import static io.althing.feature.registry.state.RegistryTables.NODE_CHANGES;
import static io.althing.feature.registry.state.RegistryTables.OVERDUE;
import static io.althing.feature.registry.state.RegistryTables.findCheck;
import static io.althing.feature.registry.state.RegistryTables.findInstance;

import io.althing.feature.registry.state.RegistryTables.CheckKey;
import io.althing.feature.registry.state.RegistryTables.InstanceKey;
import io.althing.feature.registry.state.RegistryTables.Overdue;
import io.althing.feature.registry.state.RegistryTables.Subject;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.feature.registry.state.model.Node;
import io.althing.platform.state.Row;
import io.althing.store.module.Workspace;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Changes nodes, instances and checks, and propagates the consequences. For example, removing an
/// instance removes its checks, a changed check updates the health of its instance, and a critical
/// check ends its linked leases.
final class RecordChanges {
    private final Workspace keys;
    final InstanceWriter instances;
    final ExpiryBrake brake;
    final LinkedLeases linkedLeases;
    final ChangeRevisions revisions;
    private final CheckWriter checks;

    /// The nodes that may have become empty since the last [#deleteEmptySharedNodes].
    private final TreeSet<String> leftNodes = new TreeSet<>();

    /// The instances whose checks have changed since [#postponeUpdates]; null if instances are
    /// updated at once.
    private @Nullable Set<InstanceId> postponed;

    /// @param hasTimers whether checks get timers; false for the copy of another cluster's registry
    RecordChanges(Workspace keys, boolean hasTimers) {
        this.keys = keys;
        this.revisions = new ChangeRevisions(keys);
        this.instances = new InstanceWriter(keys, revisions);
        this.checks = new CheckWriter(keys, revisions, hasTimers);
        this.brake = new ExpiryBrake(keys);
        this.linkedLeases = new LinkedLeases(keys);
    }

    void putNode(Node node) {
        if (!node.equals(NODES.get(keys, node.name()))) {
            NODES.put(keys, node.name(), node);
            revisions.changed(Subject.ANY_NODE);
            revisions.node(node.name());
            instances.nodeChanged(node);
        }
    }

    void deleteNode(String name) {
        RegistryTables.instancesOn(name, keys).forEach(key -> deleteInstance(key.id()));
        CHECKS.where(name).rows(keys, ALL).forEach(this::deleteCheck);
        linkedLeases.nodeEnded(name);
        NODES.delete(keys, name);
        NODE_CHANGES.delete(keys, name);
        revisions.changed(Subject.ANY_NODE);
    }

    /// Registers an instance on a node that exists, or replaces its description.
    void putInstance(Instance instance, InstanceState ownerState, long lease, Node node) {
        var old = findInstance(instance.id(), keys);
        if (old != null && !old.key().service().equals(instance.service())) {
            restartOverdueChecks(old.key());
        }
        OVERDUE.delete(keys, new Overdue(InstanceKey.of(instance), ExpiryBrake.OWNER));
        instances.put(old == null ? null : old.value(), instance, ownerState, lease, node);
    }

    /// Restarts the timers of the overdue checks of an instance that moves to another service. The
    /// move deletes the marks that say they are overdue, so without a timer these checks would
    /// never become critical.
    private void restartOverdueChecks(InstanceKey instance) {
        for (Overdue overdue : OVERDUE.where(instance).keys(keys, ALL)) {
            var check = findCheck(new CheckId(instance.id().node(), overdue.check()), keys);
            if (check != null) {
                report(check, check.value().reported(), check.value().check().output());
            }
        }
    }

    /// Deletes an instance with its checks. Does nothing if the instance does not exist.
    void deleteInstance(InstanceId id) {
        var instance = findInstance(id, keys);
        if (instance != null) {
            CHECKS.where(id.node(), id.name()).rows(keys, ALL).forEach(this::deleteCheck);
            instances.delete(instance.value());
            mayBeEmpty(id.node());
        }
    }

    /// Lets the next [#deleteEmptySharedNodes] examine a node.
    void mayBeEmpty(String node) {
        leftNodes.add(node);
    }

    /// Deletes the [Node#shared] nodes that have lost their last instance. A node is kept if a
    /// client has given it a check or a session.
    void deleteEmptySharedNodes() {
        for (String name : List.copyOf(leftNodes)) {
            if (INSTANCE_NAMES.where(name).isEmpty(keys)
                    && Node.shared(name).equals(NODES.get(keys, name))
                    && CHECKS.where(name).isEmpty(keys)
                    && RegistryTables.LINKS.where(name).isEmpty(keys)) {
                deleteNode(name);
            }
        }
        leftNodes.clear();
    }

    /// Removes an instance although its owner did not request that. The owner may register it
    /// again, so an operator's override is kept for a while.
    void loseInstance(InstanceId id) {
        var instance = findInstance(id, keys);
        if (instance != null) {
            instances.retainOverride(instance.key());
            deleteInstance(id);
        }
    }

    /// Recomputes an instance's health and whether it is overdue.
    void updateInstance(InstanceId id) {
        var instance = findInstance(id, keys);
        if (instance != null) {
            instances.update(instance.value(), instance.value().state(), instance.lease());
        }
    }

    /// Leaves the instances of changed checks as they are until [#updatePostponed]. So a series of
    /// changes decodes and writes each instance once, and not once for each of its checks.
    void postponeUpdates() {
        if (postponed == null) {
            postponed = new TreeSet<>(Comparator.comparing(InstanceId::node).thenComparing(InstanceId::name));
        }
    }

    void updatePostponed() {
        if (postponed instanceof Set<InstanceId> due) {
            postponed = null;
            due.forEach(this::updateInstance);
        }
    }

    /// Registers a check of an instance that exists, or replaces it.
    void putCheck(Check check) {
        var key = CheckKey.of(check);
        var old = findCheck(check.id(), keys);
        if (old != null && !old.key().equals(key)) {
            removeCheck(old);
        }
        boolean wasOverdue = clearOverdue(key);
        var healthBefore = InstanceWriter.healthOfNode(key.node(), keys);
        if (checks.put(check) || wasOverdue) {
            checkChanged(key, healthBefore);
        }
    }

    void report(Row<CheckKey, CheckRecord> check, Health health, String output) {
        boolean wasOverdue = clearOverdue(check.key());
        var healthBefore = InstanceWriter.healthOfNode(check.key().node(), keys);
        if (checks.report(check, health, output) || wasOverdue) {
            checkChanged(check.key(), healthBefore);
        }
    }

    /// Removes the mark that a check is overdue, and returns whether the check had that mark.
    private boolean clearOverdue(CheckKey check) {
        String service = RegistryTables.ownerOf(INSTANCE_NAMES, check.node(), check.instance(), keys);
        return service != null
                && OVERDUE.where(service, check.instanceId(), check.name()).delete(keys, 1) > 0;
    }

    /// Sets a check that has stopped flapping to the health that was last reported.
    void restoreCheck(CheckId id) {
        var check = findCheck(id, keys);
        var healthBefore = InstanceWriter.healthOfNode(id.node(), keys);
        if (check != null && checks.restore(check)) {
            checkChanged(check.key(), healthBefore);
        }
    }

    void removeCheck(Row<CheckKey, CheckRecord> check) {
        clearOverdue(check.key());
        var healthBefore = InstanceWriter.healthOfNode(check.key().node(), keys);
        deleteCheck(check);
        checkChanged(check.key(), healthBefore);
    }

    private void deleteCheck(Row<CheckKey, CheckRecord> check) {
        checks.delete(check);
        linkedLeases.checkEnded(check.key().node(), check.key().name());
    }

    /// Propagates a change of a check to its linked leases and to the affected instances.
    ///
    /// @param healthBefore the health of the node before the change
    private void checkChanged(CheckKey key, Health healthBefore) {
        CheckRecord stored = CHECKS.get(keys, key);
        if (stored != null && stored.check().health() == Health.CRITICAL) {
            linkedLeases.checkEnded(key.node(), key.name());
        }
        if (!key.instance().isEmpty() && postponed != null) {
            postponed.add(key.instanceId());
        } else if (!key.instance().isEmpty()) {
            updateInstance(key.instanceId());
        } else if (!key.name().equals(MemberCheck.NAME)
                && InstanceWriter.healthOfNode(key.node(), keys) == healthBefore) {
            instances.nodeChecksChanged(key.node());
        } else {
            instances.nodeChanged(Objects.requireNonNull(NODES.get(keys, key.node())));
        }
    }
}
