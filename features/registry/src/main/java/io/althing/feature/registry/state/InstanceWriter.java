package io.althing.feature.registry.state;

import io.althing.feature.registry.state.RegistryKeys.SpellingIndex;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.feature.registry.state.model.Node;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.store.data.ByteReader;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/// Writes the records of instances, with what follows from their checks and their node, and the
/// indexes of services and tags.
final class InstanceWriter {
    private static final int ALL = Integer.MAX_VALUE;

    /// How long the state that an operator has set outlasts a lost instance.
    private static final Duration OVERRIDE_RETENTION = Duration.ofHours(1);

    private final Workspace keys;
    private final ChangeRevisions revisions;

    InstanceWriter(Workspace keys, ChangeRevisions revisions) {
        this.keys = keys;
        this.revisions = revisions;
    }

    List<InstanceId> on(String node) {
        return keys.range(RegistryKeys.range(RegistryKeys.SERVICE_OF_INSTANCE, node), ALL).stream()
                .map(index -> RegistryKeys.names(index.key()))
                .map(names -> new InstanceId(names.get(0), names.get(1)))
                .toList();
    }

    /// Registers an instance, or replaces its description.
    void put(Instance instance, InstanceState ownerState, long lease, Node node) {
        var id = instance.id();
        var override = keys.get(RegistryKeys.override(instance.service(), id));
        if (override != null && override.lease() != 0) {
            keys.put(override.key(), override.value());
            keys.endLease(override.lease());
        }
        var state = effectiveState(instance.service(), id, ownerState, keys);
        var old = InstanceRecord.find(id, keys);
        var before = old == null ? null : InstanceRecord.decode(old);
        if (before != null && !before.definition().service().equals(instance.service())) {
            delete(before);
            before = null;
        }
        if (before != null && before.state() != state) {
            deleteAll(RegistryView.changesOfDrain(id));
        }
        var after = derive(instance, state, lease, node.address(), health(id.node(), "", keys), keys);
        if (after.equals(before)) {
            return;
        }
        keys.put(RegistryKeys.instance(instance.service(), id), InstanceRecord.encode(after), lease);
        if (before == null) {
            keys.put(RegistryKeys.serviceOf(id), Bytes.utf8(instance.service()));
            SpellingIndex.add(RegistryKeys.serviceOf(id), keys);
            if (keys.count(InstanceChange.range(instance.service())) == 1) {
                SpellingIndex.add(RegistryKeys.key(RegistryKeys.SERVICE, instance.service()), keys);
                revisions.serviceCameOrWent(instance.service());
            }
        }
        countTags(
                instance.service(),
                before == null ? List.of() : before.definition().tags(),
                instance.tags());
        changed(instance);
    }

    /// The instance with what follows from its checks and its node.
    static ServiceInstance derive(
            Instance instance,
            InstanceState state,
            long lease,
            String nodeAddress,
            Health healthOfNode,
            KeyspaceView keys) {
        var id = instance.id();
        var inherited = worst(healthOfNode, healthOfMember(instance, keys));
        return new ServiceInstance(
                instance,
                instance.address().isEmpty() ? nodeAddress : instance.address(),
                state,
                worst(inherited, health(id.node(), id.name(), keys)),
                lease,
                ExpiryBrake.isOverdue(instance.service(), id, keys));
    }

    /// An owner that drains its instance is about to stop, and waits for the confirmations.
    static InstanceState effectiveState(String service, InstanceId id, InstanceState ownerState, KeyspaceView keys) {
        var override = keys.get(RegistryKeys.override(service, id));
        return override == null || ownerState == InstanceState.DRAINING
                ? ownerState
                : FieldCodec.readState(new ByteReader(override.value().array()));
    }

    void overrideState(KeyValue pair, InstanceState state) {
        var key = RegistryKeys.override(InstanceRecord.service(pair.key()), InstanceRecord.id(pair.key()));
        var value = Bytes.wrap(new byte[] {(byte) state.ordinal()});
        var before = keys.get(key);
        if (state == InstanceState.UP || state == InstanceState.STARTING) {
            keys.delete(key);
        } else if (before == null || !before.value().equals(value)) {
            keys.put(key, value);
        }
        setState(pair, state);
    }

    /// Call it before a lost instance is deleted.
    void retainOverride(String service, InstanceId id) {
        var override = keys.get(RegistryKeys.override(service, id));
        if (override != null) {
            keys.put(override.key(), override.value(), keys.grantLease(OVERRIDE_RETENTION));
        }
    }

    void setState(KeyValue pair, InstanceState ownerState) {
        var before = InstanceRecord.decode(pair);
        var state = effectiveState(
                before.definition().service(), before.definition().id(), ownerState, keys);
        if (before.state() != state) {
            deleteAll(RegistryView.changesOfDrain(before.definition().id()));
            update(pair, state, before.host(), healthOfNode(before));
        }
    }

    /// Follows a change of the instance's checks.
    void update(KeyValue pair) {
        var before = InstanceRecord.decode(pair);
        update(pair, before.state(), before.host(), healthOfNode(before));
    }

    /// Follows a change of a node's own checks that has left its health as it was: no instance changes, but
    /// the revisions of their services count the checks of nodes.
    void nodeChecksChanged(String node) {
        var services = new TreeSet<Bytes>();
        for (KeyValue index : keys.range(RegistryKeys.range(RegistryKeys.SERVICE_OF_INSTANCE, node), ALL)) {
            if (services.add(index.value())) {
                revisions.service(index.value().toString());
                revisions.node(node);
            }
        }
    }

    /// Follows a change of a node or of its health.
    void nodeChanged(Node node) {
        var health = health(node.name(), "", keys);
        for (InstanceId id : on(node.name())) {
            var pair = InstanceRecord.find(id, keys);
            if (pair != null) {
                update(pair, InstanceRecord.decode(pair).state(), node.address(), health);
            }
        }
    }

    /// The revision of the service changes even if this record does not, as that of its checks and
    /// nodes counts.
    private void update(KeyValue pair, InstanceState state, String nodeAddress, Health healthOfNode) {
        var instance = InstanceRecord.decode(pair).definition();
        var value = InstanceRecord.encode(derive(instance, state, pair.lease(), nodeAddress, healthOfNode, keys));
        if (!value.equals(pair.value())) {
            keys.put(pair.key(), value, pair.lease());
        }
        changed(instance);
    }

    private void changed(Instance instance) {
        revisions.service(instance.service());
        revisions.node(instance.id().node());
    }

    void delete(ServiceInstance instance) {
        var id = instance.definition().id();
        String service = instance.definition().service();
        keys.delete(RegistryKeys.instance(service, id));
        SpellingIndex.delete(RegistryKeys.serviceOf(id), keys);
        deleteAll(RegistryView.changesOfDrain(id));
        deleteAll(ExpiryBrake.overdue(service, id));
        var override = keys.get(RegistryKeys.override(service, id));
        if (override != null && override.lease() == 0) {
            keys.delete(override.key());
        }
        countTags(service, instance.definition().tags(), List.of());
        changed(instance.definition());
        if (keys.count(InstanceChange.range(service)) == 0) {
            SpellingIndex.delete(RegistryKeys.key(RegistryKeys.SERVICE, service), keys);
            ExpiryBrake.forget(service, keys);
            revisions.serviceCameOrWent(service);
        }
    }

    private void countTags(String service, Collection<String> before, Collection<String> after) {
        var removed = new TreeSet<>(before);
        removed.removeAll(after);
        removed.forEach(tag -> countTag(service, tag, -1));
        var added = new TreeSet<>(after);
        added.removeAll(before);
        added.forEach(tag -> countTag(service, tag, 1));
    }

    private void countTag(String service, String tag, int change) {
        var key = RegistryKeys.key(RegistryKeys.TAG, service, tag);
        var pair = keys.get(key);
        long before = pair == null ? 0 : RegistryKeys.number(pair.value());
        long after = before + change;
        if (after == 0) {
            keys.delete(key);
        } else {
            keys.put(key, RegistryKeys.value(after));
        }
        if (before == 0 || after == 0) {
            revisions.services();
        }
    }

    private Health healthOfNode(ServiceInstance instance) {
        return health(instance.definition().id().node(), "", keys);
    }

    /// The worst health of the checks of an instance, or of the node's own. A [MemberCheck] is left
    /// out: see [#healthOfMember].
    static Health health(String node, String instance, KeyspaceView keys) {
        var health = Health.PASSING;
        for (KeyValue pair : keys.range(RegistryKeys.range(RegistryKeys.CHECK, node, instance), ALL)) {
            if (!instance.isEmpty() || !isFailedMember(pair)) {
                health = worst(health, CheckRecord.health(pair));
            }
        }
        return health;
    }

    /// What the [MemberCheck] of its node means for an instance.
    private static Health healthOfMember(Instance instance, KeyspaceView keys) {
        var pair = keys.get(RegistryKeys.check(new CheckId(instance.id().node(), MemberCheck.NAME), ""));
        if (pair == null || !isFailedMember(pair)) {
            return Health.PASSING;
        }
        var check = CheckRecord.decode(pair).check();
        var node = NodeRecord.find(instance.id().node(), keys);
        return node == null
                        || MemberCheck.isIgnoredBy(
                                instance, NodeRecord.registered(node).value(), check)
                ? Health.PASSING
                : check.health();
    }

    private static boolean isFailedMember(KeyValue check) {
        return CheckRecord.health(check) != Health.PASSING
                && MemberCheck.is(CheckRecord.decode(check).check());
    }

    private static Health worst(Health one, Health other) {
        return one.compareTo(other) >= 0 ? one : other;
    }

    private void deleteAll(KeyRange range) {
        keys.range(range, ALL).forEach(pair -> keys.delete(pair.key()));
    }
}
