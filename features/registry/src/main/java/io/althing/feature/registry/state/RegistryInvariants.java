package io.althing.feature.registry.state;

import io.althing.feature.registry.state.RegistryKeys.SpellingIndex;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/// What must hold between the keys of the module. For tests.
final class RegistryInvariants {
    private static final KeyRange ALL = new KeyRange(Bytes.EMPTY, null);

    private final KeyspaceView keys;
    private final boolean hasTimers;

    /// The keys that must exist, as they follow from instances and checks.
    private final TreeSet<Bytes> indexes = new TreeSet<>();

    private final TreeMap<Bytes, Long> tags = new TreeMap<>();

    /// @param hasTimers false for the copy of another registry
    RegistryInvariants(KeyspaceView keys, boolean hasTimers) {
        this.keys = keys;
        this.hasTimers = hasTimers;
    }

    void check() {
        for (KeyValue pair : keys.range(ALL, Integer.MAX_VALUE)) {
            require(pair.lease() == 0 || keys.hasLease(pair.lease()), "the lease of key " + pair.key() + " exists");
            check(pair);
        }
        for (KeyValue pair : keys.range(RegistryKeys.range(RegistryKeys.TAG), Integer.MAX_VALUE)) {
            long count = tags.getOrDefault(pair.key(), 0L);
            require(count == RegistryKeys.number(pair.value()), pair.key() + " counts " + count + " instances");
        }
        checkSpellings();
        indexes.forEach(key -> require(keys.get(key) != null, "index " + key + " exists"));
    }

    private void checkSpellings() {
        var expected = SpellingIndex.KINDS.stream()
                .flatMap(kind -> keys.range(RegistryKeys.range(kind), Integer.MAX_VALUE).stream())
                .map(pair -> SpellingIndex.entryOf(pair.key()))
                .filter(Objects::nonNull)
                .sorted()
                .toList();
        var entries = keys.range(RegistryKeys.range(RegistryKeys.SPELLING), Integer.MAX_VALUE).stream()
                .map(KeyValue::key)
                .toList();
        require(
                keys.get(RegistryKeys.SPELLINGS_COMPLETE) == null || entries.equals(expected),
                "the index of spellings is " + expected);
    }

    private void check(KeyValue pair) {
        var key = pair.key();
        switch (RegistryKeys.kind(key)) {
            case RegistryKeys.NODE ->
                expect(RegistryKeys.key(
                        RegistryKeys.NODE_CHANGE, RegistryKeys.names(key).getFirst()));
            case RegistryKeys.NODE_CHANGE ->
                expect(RegistryKeys.key(
                        RegistryKeys.NODE, RegistryKeys.names(key).getFirst()));
            case RegistryKeys.INSTANCE -> checkInstance(pair);
            case RegistryKeys.SERVICE_OF_INSTANCE -> {
                var names = RegistryKeys.names(key);
                expect(RegistryKeys.instance(pair.value().toString(), new InstanceId(names.get(0), names.get(1))));
            }
            case RegistryKeys.SERVICE ->
                require(keys.count(InstanceChange.range(InstanceRecord.service(key))) > 0, key + " has instances");
            case RegistryKeys.CHECK -> checkCheck(pair);
            case RegistryKeys.INSTANCE_OF_CHECK ->
                expect(RegistryKeys.check(
                        RegistryKeys.checkId(key), pair.value().toString()));
            case RegistryKeys.ACTIVE_CHECK, RegistryKeys.FAILURES ->
                expect(RegistryKeys.instanceOf(RegistryKeys.checkId(key)));
            case RegistryKeys.LINK -> checkLink(pair);
            case RegistryKeys.DRAIN -> {
                var names = RegistryKeys.names(key);
                var instance = InstanceRecord.find(new InstanceId(names.get(0), names.get(1)), keys);
                require(
                        instance != null && InstanceRecord.decode(instance).state() == InstanceState.DRAINING,
                        key + " belongs to an instance that is draining");
            }
            case RegistryKeys.OVERRIDE -> checkOverride(pair);
            case RegistryKeys.OVERDUE -> {
                expect(RegistryKeys.instance(InstanceRecord.service(key), InstanceRecord.id(key)));
                expect(RegistryKeys.key(RegistryKeys.LOSSES, InstanceRecord.service(key)));
            }
            case RegistryKeys.TAG, RegistryKeys.SPELLING -> {
                // Compared at the end with what they follow from.
            }
            case RegistryKeys.LOSSES -> {
                require(pair.lease() != 0, key + " is attached to a lease");
                require(ExpiryBrake.isWithinLimit(pair), key + " allows no more losses");
            }
            case RegistryKeys.RUNNER -> require(pair.lease() != 0, key + " is attached to a lease");
            case RegistryKeys.REVISION -> require(pair.value().isEmpty(), key + " is a revision");
            default -> throw new IllegalStateException("does not hold: the kind of key " + key + " is known");
        }
    }

    private void expect(Bytes key) {
        indexes.add(key);
    }

    private void checkInstance(KeyValue pair) {
        var instance = InstanceRecord.decode(pair);
        var id = instance.definition().id();
        String service = instance.definition().service();
        expect(RegistryKeys.serviceOf(id));
        expect(RegistryKeys.key(RegistryKeys.SERVICE, service));
        for (String tag : new TreeSet<>(instance.definition().tags())) {
            var key = RegistryKeys.key(RegistryKeys.TAG, service, tag);
            expect(key);
            tags.merge(key, 1L, Long::sum);
        }
        var node = NodeRecord.find(id.node(), keys);
        if (node == null) {
            throw new IllegalStateException("does not hold: the node of " + id + " exists");
        }
        var derived = InstanceWriter.derive(
                instance.definition(),
                instance.state(),
                instance.lease(),
                NodeRecord.registered(node).value().address(),
                InstanceWriter.health(id.node(), "", keys),
                keys);
        require(instance.equals(derived), instance + " follows from its checks and its node: " + derived);
    }

    private void checkCheck(KeyValue pair) {
        var record = CheckRecord.decode(pair);
        var check = record.check();
        var id = check.id();
        expect(RegistryKeys.key(RegistryKeys.NODE, id.node()));
        expect(RegistryKeys.instanceOf(id));
        var instance = new InstanceId(id.node(), check.instance());
        if (!check.instance().isEmpty()) {
            expect(RegistryKeys.serviceOf(instance));
        }
        if (CheckWriter.isRunByMembers(check.definition())) {
            expect(RegistryKeys.key(RegistryKeys.ACTIVE_CHECK, id.node(), id.name()));
        }
        var expected = FlapDamping.isFlapping(id, keys) ? Health.CRITICAL : record.reported();
        require(check.health() == expected, id + " is " + expected);
        require(
                (!hasTimers || CheckWriter.timer(record.asReported()).isZero()) == (pair.lease() == 0)
                        || isOverdue(instance, id),
                id + " has a timer if it needs one");
    }

    private boolean isOverdue(InstanceId instance, CheckId check) {
        var service = keys.get(RegistryKeys.serviceOf(instance));
        return service != null
                && keys.get(RegistryKeys.key(
                                RegistryKeys.OVERDUE,
                                service.value().toString(),
                                instance.node(),
                                instance.name(),
                                check.name()))
                        != null;
    }

    private void checkOverride(KeyValue pair) {
        var key = pair.key();
        var instance = keys.get(RegistryKeys.instance(InstanceRecord.service(key), InstanceRecord.id(key)));
        require((instance == null) == (pair.lease() != 0), key + " has a timer while its instance is lost");
        if (instance != null) {
            var state = InstanceRecord.decode(instance).state();
            require(state == InstanceState.DRAINING || state == InstanceState.DOWN, key + " keeps its instance unused");
        }
    }

    private void checkLink(KeyValue pair) {
        var names = RegistryKeys.names(pair.key());
        expect(RegistryKeys.key(RegistryKeys.NODE, names.get(0)));
        if (!names.get(1).isEmpty()) {
            var check = CheckRecord.find(new CheckId(names.get(0), names.get(1)), keys);
            require(check != null && CheckRecord.health(check) != Health.CRITICAL, pair.key() + " has a good check");
        }
    }

    private static void require(boolean holds, String invariant) {
        if (!holds) {
            // Keys have zero bytes between names.
            throw new IllegalStateException("does not hold: " + invariant.replace('\0', ' '));
        }
    }
}
