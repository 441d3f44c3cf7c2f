package io.althing.feature.registry.state;

import static io.althing.feature.registry.state.RegistryTables.ADJUSTMENTS;
import static io.althing.feature.registry.state.RegistryTables.ALL;
import static io.althing.feature.registry.state.RegistryTables.CHECKS;
import static io.althing.feature.registry.state.RegistryTables.DRAINS;
import static io.althing.feature.registry.state.RegistryTables.FAILING_CHECKS;
import static io.althing.feature.registry.state.RegistryTables.INSTANCES;
import static io.althing.feature.registry.state.RegistryTables.NODES;
import static io.althing.feature.registry.state.RegistryTables.OVERDUE;
import static io.althing.feature.registry.state.RegistryTables.OVERRIDES;
import static io.althing.feature.registry.state.RegistryTables.SERVICES;

import io.althing.feature.registry.state.RegistryTables.Adjusted;
import io.althing.feature.registry.state.RegistryTables.CheckKey;
import io.althing.feature.registry.state.RegistryTables.InstanceKey;
import io.althing.feature.registry.state.model.Adjustment;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.feature.registry.state.model.Node;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Writes the rows of instances, including the address and the health that are derived from their
/// nodes and checks. It also maintains the rows of services and tags.
final class InstanceWriter {
    /// How long the state that an operator has set is remembered after the instance was lost.
    private static final Duration OVERRIDE_RETENTION = Duration.ofHours(1);

    /// How long an adjustment is remembered after a deregistration. As in Nacos, it outlasts a
    /// restart of the instance's program.
    private static final Duration RESTART_RETENTION = Duration.ofMinutes(1);

    final TagCounts tags;
    private final Workspace keys;
    private final ChangeRevisions revisions;

    InstanceWriter(Workspace keys, ChangeRevisions revisions) {
        this.keys = keys;
        this.revisions = revisions;
        this.tags = new TagCounts(keys, revisions);
    }

    /// Registers an instance, or replaces its description.
    ///
    /// @param old the registered instance with the same id, which may belong to another service;
    ///     null if there is none
    void put(@Nullable ServiceInstance old, Instance own, InstanceState ownerState, long lease, Node node) {
        Instance instance = adjusted(own);
        var key = InstanceKey.of(instance);
        var override = OVERRIDES.row(keys, key);
        if (override != null && override.lease() != 0) {
            OVERRIDES.put(keys, key, override.value());
            keys.endLease(override.lease());
        }
        var state = effectiveState(key, ownerState, keys);
        var before = old;
        if (before != null && !before.definition().service().equals(instance.service())) {
            delete(before);
            before = null;
        }
        if (before != null && before.state() != state) {
            DRAINS.where(key.id()).delete(keys, ALL);
        }
        var after = derive(instance, state, lease, node.address(), healthOfNode(node.name(), keys), keys);
        if (after.equals(before)) {
            return;
        }
        INSTANCES.put(keys, key, after, lease);
        tags.changed(key, before == null ? List.of() : before.definition().tags(), instance.tags());
        changed(instance);
        if (before == null && INSTANCES.where(instance.service()).count(keys) == 1) {
            revisions.serviceCameOrWent(instance.service());
        }
    }

    /// Returns a registered description with the operator's adjustment, and stops that adjustment's
    /// timer.
    private Instance adjusted(Instance own) {
        var row = ADJUSTMENTS.row(keys, InstanceKey.of(own));
        if (row == null) {
            return own;
        }
        Adjustment adjustment = row.value().adjustment();
        Instance instance = adjustment.applyTo(own);
        RequestLimits.checkInstance(instance);
        // A client that writes back what it has read does not replace the owner's values.
        var next = new Adjusted(
                adjustment,
                instance.equals(own) ? adjustment.undo(own, row.value().own()) : own);
        if (row.lease() != 0 || !next.equals(row.value())) {
            ADJUSTMENTS.put(keys, row.key(), next);
        }
        if (row.lease() != 0) {
            keys.endLease(row.lease());
        }
        return instance;
    }

    void adjust(ServiceInstance before, Adjustment change, boolean isReset) {
        var key = InstanceKey.of(before.definition());
        Adjusted known = ADJUSTMENTS.get(keys, key);
        Instance own = known == null ? before.definition() : known.own();
        Adjustment adjustment = (known == null || isReset ? Adjustment.NONE : known.adjustment()).then(change);
        Instance instance = adjustment.applyTo(own);
        RequestLimits.checkAdjustment(key.id(), adjustment);
        RequestLimits.checkInstance(instance);
        if (adjustment.equals(Adjustment.NONE)) {
            ADJUSTMENTS.delete(keys, key);
        } else {
            ADJUSTMENTS.put(keys, key, new Adjusted(adjustment, own));
        }
        write(
                before,
                new ServiceInstance(
                        instance, before.host(), before.state(), before.health(), before.lease(), before.isOverdue()));
    }

    private void retainAdjustment(InstanceKey key, Duration retention) {
        var row = ADJUSTMENTS.row(keys, key);
        if (row != null && row.lease() == 0) {
            ADJUSTMENTS.put(keys, key, row.value(), keys.grantLease(retention));
        }
    }

    /// Builds the stored form of an instance, with the address and the health that result from its
    /// node and its checks.
    static ServiceInstance derive(
            Instance instance,
            InstanceState state,
            long lease,
            String nodeAddress,
            Health healthOfNode,
            KeyspaceView keys) {
        var inherited = worst(healthOfNode, healthOfMember(instance, keys));
        return new ServiceInstance(
                instance,
                instance.address().isEmpty() ? nodeAddress : instance.address(),
                state,
                worst(inherited, health(instance.id(), keys)),
                lease,
                !OVERDUE.where(InstanceKey.of(instance)).isEmpty(keys));
    }

    /// Returns the state that the instance gets: the operator's override if there is one, and
    /// otherwise the owner's state. `DRAINING` by the owner always applies, because that owner is
    /// about to stop and waits for the drain to be confirmed.
    static InstanceState effectiveState(InstanceKey key, InstanceState ownerState, KeyspaceView keys) {
        InstanceState override = OVERRIDES.get(keys, key);
        return override == null || ownerState == InstanceState.DRAINING ? ownerState : override;
    }

    void overrideState(ServiceInstance instance, InstanceState state) {
        var key = InstanceKey.of(instance.definition());
        if (state == InstanceState.UP || state == InstanceState.STARTING) {
            OVERRIDES.delete(keys, key);
        } else if (OVERRIDES.get(keys, key) != state) {
            OVERRIDES.put(keys, key, state);
        }
        setState(instance, state);
    }

    /// Keeps an operator's override for [#OVERRIDE_RETENTION], in case the instance returns. Call
    /// this before a lost instance is deleted.
    void retainOverride(InstanceKey key) {
        retainAdjustment(key, OVERRIDE_RETENTION);
        InstanceState override = OVERRIDES.get(keys, key);
        if (override != null) {
            OVERRIDES.put(keys, key, override, keys.grantLease(OVERRIDE_RETENTION));
        }
    }

    void setState(ServiceInstance before, InstanceState ownerState) {
        var state = effectiveState(InstanceKey.of(before.definition()), ownerState, keys);
        if (before.state() != state) {
            DRAINS.where(before.definition().id()).delete(keys, ALL);
            update(before, state, before.lease());
        }
    }

    /// Sets the state and the lease of an instance, and recomputes its health and whether it is
    /// overdue.
    void update(ServiceInstance before, InstanceState state, long lease) {
        Instance instance = before.definition();
        write(
                before,
                derive(
                        instance,
                        state,
                        lease,
                        before.host(),
                        healthOfNode(instance.id().node(), keys),
                        keys));
    }

    /// Marks the services on a node as changed, after a check of the node has changed without
    /// affecting the node's health. No instance changes, but the revision of a service also covers
    /// the checks of its nodes.
    void nodeChecksChanged(String node) {
        RegistryTables.instancesOn(node, keys).stream()
                .map(InstanceKey::service)
                .distinct()
                .forEach(revisions::service);
    }

    /// Updates all instances on a node after the node or its health has changed.
    void nodeChanged(Node node) {
        var health = healthOfNode(node.name(), keys);
        for (InstanceKey key : RegistryTables.instancesOn(node.name(), keys)) {
            ServiceInstance before = Objects.requireNonNull(INSTANCES.get(keys, key));
            write(before, derive(before.definition(), before.state(), before.lease(), node.address(), health, keys));
        }
    }

    /// Writes an instance if it has changed. The service is marked as changed in any case, because
    /// its revision also covers its checks and nodes.
    private void write(ServiceInstance before, ServiceInstance after) {
        if (!after.equals(before)) {
            INSTANCES.put(keys, InstanceKey.of(after.definition()), after, after.lease());
        }
        changed(after.definition());
    }

    private void changed(Instance instance) {
        revisions.service(instance.service());
        revisions.node(instance.id().node());
    }

    void delete(ServiceInstance instance) {
        var key = InstanceKey.of(instance.definition());
        String service = key.service();
        INSTANCES.delete(keys, key);
        retainAdjustment(key, RESTART_RETENTION);
        DRAINS.where(key.id()).delete(keys, ALL);
        OVERDUE.where(key).delete(keys, ALL);
        var override = OVERRIDES.row(keys, key);
        if (override != null && override.lease() == 0) {
            OVERRIDES.delete(keys, key);
        }
        tags.changed(key, instance.definition().tags(), List.of());
        changed(instance.definition());
        if (INSTANCES.where(service).isEmpty(keys)) {
            SERVICES.delete(keys, service);
            ExpiryBrake.forget(service, keys);
            revisions.serviceCameOrWent(service);
        }
    }

    /// Returns the worst health among a node's own checks. A [MemberCheck] is not included: see
    /// [#healthOfMember].
    static Health healthOfNode(String node, KeyspaceView keys) {
        return health(new InstanceId(node, ""), keys);
    }

    private static Health health(InstanceId id, KeyspaceView keys) {
        if (FAILING_CHECKS.where(id).isEmpty(keys)) {
            return Health.PASSING;
        }
        return FAILING_CHECKS.where(id, Health.CRITICAL).isEmpty(keys) ? Health.WARNING : Health.CRITICAL;
    }

    /// Returns the health that an instance inherits from the [MemberCheck] of its node. It is
    /// `PASSING` if there is no such check or the check does not apply to the instance.
    private static Health healthOfMember(Instance instance, KeyspaceView keys) {
        CheckRecord stored = CHECKS.get(keys, new CheckKey(instance.id().node(), "", MemberCheck.NAME));
        if (stored == null || stored.check().health() == Health.PASSING || !MemberCheck.is(stored.check())) {
            return Health.PASSING;
        }
        Node node = NODES.get(keys, instance.id().node());
        return node == null || MemberCheck.isIgnoredBy(instance, node, stored.check())
                ? Health.PASSING
                : stored.check().health();
    }

    private static Health worst(Health one, Health other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
