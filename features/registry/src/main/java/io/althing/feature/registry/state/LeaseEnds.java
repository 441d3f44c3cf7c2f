package io.althing.feature.registry.state;

import static io.althing.feature.registry.state.RegistryTables.CHECKS;
import static io.althing.feature.registry.state.RegistryTables.FAILURES;
import static io.althing.feature.registry.state.RegistryTables.INSTANCES;
import static io.althing.feature.registry.state.RegistryTables.LOSSES;
import static io.althing.feature.registry.state.RegistryTables.OVERDUE;

import io.althing.feature.registry.state.RegistryTables.CheckKey;
import io.althing.feature.registry.state.RegistryTables.InstanceKey;
import io.althing.feature.registry.state.RegistryTables.Overdue;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.platform.state.Row;
import io.althing.platform.state.Table;
import io.althing.store.data.Bytes;
import io.althing.store.module.Workspace;
import java.util.function.Consumer;

/// Updates the registry when a lease ends. The lease belongs to an owner of instances, or is one of
/// the registry's own timers.
record LeaseEnds(Workspace keys, RecordChanges changes) {
    private static final String NOTHING_REPORTED = "nothing was reported in time";

    /// Ends the leases that are linked to a check that has become critical, or to a check or node
    /// that was removed.
    void endLinked() {
        while (changes.linkedLeases.hasNext()) {
            long lease = changes.linkedLeases.next();
            if (keys.hasLease(lease)) {
                ended(lease, false);
                keys.endLease(lease);
            }
        }
    }

    void ownerLost(long lease) {
        INSTANCES.attachedTo(keys, lease).forEach(key -> changes.loseInstance(key.id()));
        keys.endLease(lease);
    }

    /// Handles all rows that are attached to an ending lease. It runs before the store deletes
    /// these rows. Links and overrides need only that deletion.
    void ended(long lease, boolean isExpiry) {
        for (Bytes key : keys.leaseKeys(lease)) {
            ifRowOf(INSTANCES, key, row -> ownerEnded(row, isExpiry));
            ifRowOf(CHECKS, key, row -> timerEnded(row, isExpiry));
            ifRowOf(LOSSES, key, row -> changes.brake.windowEnded(row).forEach(this::lose));
            ifRowOf(FAILURES, key, row -> {
                FAILURES.delete(keys, row.key());
                changes.restoreCheck(row.key());
            });
        }
    }

    private <K, V> void ifRowOf(Table<K, V> table, Bytes key, Consumer<Row<K, V>> action) {
        Row<K, V> row = table.has(key) ? table.row(keys, table.keyOf(key)) : null;
        if (row != null) {
            action.accept(row);
        }
    }

    private void ownerEnded(Row<InstanceKey, ServiceInstance> instance, boolean isExpiry) {
        if (!isExpiry) {
            changes.deleteInstance(instance.key().id());
        } else if (changes.brake.loses(instance.key().service())) {
            changes.loseInstance(instance.key().id());
        } else {
            OVERDUE.add(keys, new Overdue(instance.key(), ExpiryBrake.OWNER));
            changes.instances.update(instance.value(), instance.value().state(), 0);
        }
    }

    private void timerEnded(Row<CheckKey, CheckRecord> check, boolean isExpiry) {
        InstanceId id = check.key().instanceId();
        if (check.value().reported() == Health.CRITICAL) {
            if (id.name().isEmpty()) {
                changes.deleteNode(id.node());
            } else {
                changes.loseInstance(id);
            }
            return;
        }
        var instance = RegistryTables.findInstance(id, keys);
        if (isExpiry
                && instance != null
                && instance.value().health() != Health.CRITICAL
                && !changes.brake.loses(instance.key().service())) {
            // The check keeps its health, and has no timer until its next report.
            CHECKS.put(keys, check.key(), check.value());
            OVERDUE.add(keys, new Overdue(instance.key(), check.key().name()));
            changes.updateInstance(id);
        } else {
            changes.report(check, Health.CRITICAL, NOTHING_REPORTED);
        }
    }

    /// Gives up on an overdue instance. It is removed if its owner's lease had expired; otherwise
    /// its overdue check becomes critical.
    private void lose(Overdue overdue) {
        InstanceId id = overdue.instance().id();
        if (overdue.check().equals(ExpiryBrake.OWNER)) {
            changes.loseInstance(id);
            return;
        }
        var check = RegistryTables.findCheck(new CheckId(id.node(), overdue.check()), keys);
        if (check != null) {
            changes.report(check, Health.CRITICAL, NOTHING_REPORTED);
        }
    }
}
