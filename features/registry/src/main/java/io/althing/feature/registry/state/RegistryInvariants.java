package io.althing.feature.registry.state;

import static io.althing.feature.registry.state.RegistryTables.CHECKS;
import static io.althing.feature.registry.state.RegistryTables.CHECK_NAMES;
import static io.althing.feature.registry.state.RegistryTables.DRAINS;
import static io.althing.feature.registry.state.RegistryTables.FAILURES;
import static io.althing.feature.registry.state.RegistryTables.INSTANCES;
import static io.althing.feature.registry.state.RegistryTables.INSTANCE_NAMES;
import static io.althing.feature.registry.state.RegistryTables.LINKS;
import static io.althing.feature.registry.state.RegistryTables.LOSSES;
import static io.althing.feature.registry.state.RegistryTables.NODES;
import static io.althing.feature.registry.state.RegistryTables.NODE_CHANGES;
import static io.althing.feature.registry.state.RegistryTables.OVERDUE;
import static io.althing.feature.registry.state.RegistryTables.OVERRIDES;
import static io.althing.feature.registry.state.RegistryTables.RUNNERS;
import static io.althing.feature.registry.state.RegistryTables.SERVICES;
import static io.althing.feature.registry.state.RegistryTables.TAGS;

import io.althing.feature.registry.state.RegistryTables.CheckKey;
import io.althing.feature.registry.state.RegistryTables.InstanceKey;
import io.althing.feature.registry.state.RegistryTables.Tag;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.Node;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.platform.state.Row;
import io.althing.platform.state.Table;
import io.althing.store.module.KeyspaceView;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Checks that the rows of the registry are consistent with each other. Tests use it.
///
/// @param hasTimers whether checks have timers; false for the copy of another cluster's
///     registry
record RegistryInvariants(KeyspaceView keys, boolean hasTimers) {

    void check() {
        for (Table<?, ?> table : RegistryModule.MACHINE.tables()) {
            requireOfAll(table, "has a lease that exists", row -> row.lease() == 0 || keys.hasLease(row.lease()));
        }
        requireOfAll(NODES, "has a last change", row -> NODE_CHANGES.contains(keys, row.key()));
        requireOfAll(NODE_CHANGES, "has a node", row -> NODES.contains(keys, row.key()));
        requireOfAll(
                INSTANCES,
                "has a service",
                row -> SERVICES.contains(keys, row.key().service()));
        requireOfAll(INSTANCES, "follows from its checks, its node and its lease", this::isDerived);
        requireOfAll(
                INSTANCES,
                "is in one service",
                row -> row.key().service().equals(serviceOf(row.key().id())));
        requireOfAll(
                SERVICES, "has instances", row -> !INSTANCES.where(row.key()).isEmpty(keys));
        checkTags();
        checkChecks();
        requireOfAll(
                DRAINS, "is of a draining instance", row -> stateOf(row.key().instance()) == InstanceState.DRAINING);
        requireOfAll(
                RegistryTables.ADJUSTMENTS,
                "has a timer while its instance is gone",
                row -> INSTANCES.contains(keys, row.key()) == (row.lease() == 0));
        requireOfAll(
                OVERRIDES,
                "has a timer while its instance is lost",
                row -> INSTANCES.contains(keys, row.key()) == (row.lease() == 0));
        requireOfAll(
                OVERRIDES,
                "keeps its instance unused",
                row -> row.lease() != 0
                        || stateOf(row.key().id()) == InstanceState.DRAINING
                        || stateOf(row.key().id()) == InstanceState.DOWN);
        requireOfAll(
                OVERDUE,
                "has an instance",
                row -> INSTANCES.contains(keys, row.key().instance()));
        requireOfAll(
                OVERDUE,
                "has a window",
                row -> LOSSES.contains(keys, row.key().instance().service()));
        requireOfAll(LOSSES, "has a timer", row -> row.lease() != 0);
        requireOfAll(
                LOSSES,
                "is within its limit",
                row -> row.value().losses() <= row.value().lossesMax());
        requireOfAll(RUNNERS, "has a lease", row -> row.lease() != 0);
    }

    private boolean isDerived(Row<InstanceKey, ServiceInstance> row) {
        ServiceInstance instance = row.value();
        Node node = NODES.get(keys, row.key().id().node());
        return node != null
                && instance.equals(InstanceWriter.derive(
                        instance.definition(),
                        instance.state(),
                        row.lease(),
                        node.address(),
                        InstanceWriter.healthOfNode(node.name(), keys),
                        keys));
    }

    private void checkTags() {
        List<Tag> tags = INSTANCES.all().values(keys, RegistryTables.ALL).stream()
                .map(ServiceInstance::definition)
                .flatMap(each -> each.tags().stream().distinct().map(tag -> new Tag(each.service(), tag)))
                .toList();
        requireOfAll(TAGS, "counts its instances", row -> row.value() == Collections.frequency(tags, row.key()));
        requireOfAll(
                INSTANCES,
                "has its tags counted",
                row -> row.value().definition().tags().stream()
                        .allMatch(tag -> TAGS.contains(keys, new Tag(row.key().service(), tag))));
    }

    private void checkChecks() {
        requireOfAll(CHECKS, "has a node", row -> NODES.contains(keys, row.key().node()));
        requireOfAll(
                CHECKS,
                "has its instance",
                row -> row.key().instance().isEmpty() || serviceOf(row.key().instanceId()) != null);
        requireOfAll(
                CHECKS,
                "is of one instance",
                row -> row.key()
                        .instance()
                        .equals(RegistryTables.ownerOf(
                                CHECK_NAMES, row.key().node(), row.key().name(), keys)));
        requireOfAll(
                CHECKS,
                "has the reported health unless it is flapping",
                row -> row.value().check().health()
                        == (FlapDamping.isFlapping(row.key().id(), keys)
                                ? Health.CRITICAL
                                : row.value().reported()));
        requireOfAll(
                CHECKS,
                "has a timer if it needs one",
                row -> isOverdue(row.key())
                        || (!hasTimers
                                        || CheckWriter.timer(row.value().asReported())
                                                .isZero())
                                == (row.lease() == 0));
        requireOfAll(FAILURES, "has a check", row -> RegistryTables.findCheck(row.key(), keys) != null);
        requireOfAll(LINKS, "has a node", row -> NODES.contains(keys, row.key().node()));
        requireOfAll(LINKS, "has a good check", row -> {
            var check = RegistryTables.findCheck(
                    new CheckId(row.key().node(), row.key().check()), keys);
            return check == null
                    ? row.key().check().isEmpty()
                    : check.value().check().health() != Health.CRITICAL;
        });
    }

    private boolean isOverdue(CheckKey check) {
        String service = serviceOf(check.instanceId());
        return service != null
                && !OVERDUE.where(service, check.instanceId(), check.name()).isEmpty(keys);
    }

    private @Nullable String serviceOf(InstanceId id) {
        return RegistryTables.ownerOf(INSTANCE_NAMES, id.node(), id.name(), keys);
    }

    private @Nullable InstanceState stateOf(InstanceId id) {
        var instance = RegistryTables.findInstance(id, keys);
        return instance == null ? null : instance.value().state();
    }

    private <K, V> void requireOfAll(Table<K, V> table, String invariant, Predicate<Row<K, V>> holds) {
        for (Row<K, V> row : table.all().rows(keys, RegistryTables.ALL)) {
            if (!holds.test(row)) {
                throw new IllegalStateException("does not hold: " + row + " " + invariant + ": " + row.value());
            }
        }
    }
}
