package io.althing.feature.registry.state;

import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.module.Workspace;

/// What follows from the end of a lease. It is that of an owner of instances, or a timer.
final class LeaseEnds {
    private static final String NOTHING_REPORTED = "nothing was reported in time";

    private final Workspace keys;
    private final RecordChanges changes;

    LeaseEnds(Workspace keys, RecordChanges changes) {
        this.keys = keys;
        this.changes = changes;
    }

    /// Ends the leases that are linked to checks and nodes that have become critical or were removed.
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
        for (Bytes key : keys.leaseKeys(lease)) {
            if (RegistryKeys.kind(key) == RegistryKeys.INSTANCE) {
                changes.loseInstance(InstanceRecord.id(key));
            }
        }
        keys.endLease(lease);
    }

    /// Called before the store deletes the keys that are still attached to the lease.
    void ended(long lease, boolean isExpiry) {
        for (Bytes key : keys.leaseKeys(lease)) {
            var pair = keys.get(key);
            if (pair == null) {
                continue;
            }
            switch (RegistryKeys.kind(key)) {
                case RegistryKeys.INSTANCE -> ownerEnded(pair, isExpiry);
                case RegistryKeys.CHECK -> timerEnded(pair, isExpiry);
                case RegistryKeys.FAILURES -> {
                    keys.delete(key);
                    changes.restoreCheck(RegistryKeys.checkId(key));
                }
                case RegistryKeys.LOSSES -> changes.brake.windowEnded(pair).forEach(this::lose);
                default -> {
                    // A link or an override has no effect any more.
                }
            }
        }
    }

    private void ownerEnded(KeyValue pair, boolean isExpiry) {
        var id = InstanceRecord.id(pair.key());
        String service = InstanceRecord.service(pair.key());
        if (!isExpiry) {
            changes.deleteInstance(id);
        } else if (changes.brake.loses(service)) {
            changes.loseInstance(id);
        } else {
            keep(pair, service, id, ExpiryBrake.OWNER);
        }
    }

    private void timerEnded(KeyValue pair, boolean isExpiry) {
        var id = new InstanceId(CheckRecord.id(pair.key()).node(), CheckRecord.instance(pair.key()));
        if (CheckRecord.decode(pair).reported() == Health.CRITICAL) {
            changes.loseInstance(id);
            return;
        }
        var instance = InstanceRecord.find(id, keys);
        if (isExpiry
                && instance != null
                && InstanceRecord.decode(instance).health() != Health.CRITICAL
                && !changes.brake.loses(InstanceRecord.service(instance.key()))) {
            keep(
                    pair,
                    InstanceRecord.service(instance.key()),
                    id,
                    CheckRecord.id(pair.key()).name());
        } else {
            changes.report(pair, Health.CRITICAL, NOTHING_REPORTED);
        }
    }

    /// Keeps an instance that is overdue.
    ///
    /// @param pair the record that was attached to the lease
    private void keep(KeyValue pair, String service, InstanceId id, String check) {
        keys.put(pair.key(), pair.value());
        changes.brake.keep(service, id, check);
        changes.updateInstance(id);
    }

    /// Removes an instance that is overdue, or makes its check critical.
    private void lose(KeyValue overdue) {
        var id = InstanceRecord.id(overdue.key());
        String check = ExpiryBrake.check(overdue.key());
        if (check.equals(ExpiryBrake.OWNER)) {
            changes.loseInstance(id);
            return;
        }
        var pair = CheckRecord.find(new CheckId(id.node(), check), keys);
        if (pair != null) {
            changes.report(pair, Health.CRITICAL, NOTHING_REPORTED);
        }
    }
}
