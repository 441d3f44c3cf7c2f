package io.althing.feature.registry.state;

import io.althing.feature.registry.state.RegistryKeys.SpellingIndex;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.feature.registry.state.model.Health;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.module.Workspace;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Writes the records of checks, with their timers.
final class CheckWriter {
    private final Workspace keys;
    private final ChangeRevisions revisions;
    private final FlapDamping damping;

    CheckWriter(Workspace keys, ChangeRevisions revisions) {
        this.keys = keys;
        this.revisions = revisions;
        this.damping = new FlapDamping(keys);
    }

    /// Registers a check that does not exist, or replaces one of the same instance.
    ///
    /// @return whether anything changed
    boolean put(Check check) {
        var old = CheckRecord.find(check.id(), keys);
        if (old == null) {
            keys.put(RegistryKeys.instanceOf(check.id()), Bytes.utf8(check.instance()));
            SpellingIndex.add(RegistryKeys.instanceOf(check.id()), keys);
        }
        return write(old, check, false);
    }

    /// @return whether anything changed but the timer
    boolean report(KeyValue old, Health health, String output) {
        var check = CheckRecord.withResult(CheckRecord.decode(old).check(), health, output);
        return write(old, check, health != Health.CRITICAL);
    }

    /// @param check with the reported health
    private boolean write(@Nullable KeyValue old, Check check, boolean isRestart) {
        var before = old == null ? null : CheckRecord.decode(old);
        if (before != null && before.reported() != Health.CRITICAL && check.health() == Health.CRITICAL) {
            damping.failed(check.id());
        }
        var time = timer(check);
        boolean keepsTimer = old != null
                && before != null
                && !(isRestart && !time.isZero())
                && (before.reported() == Health.CRITICAL) == (check.health() == Health.CRITICAL)
                && timer(before.asReported()).equals(time)
                // The timer of a check that is overdue has ended.
                && time.isZero() == (old.lease() == 0);
        long lease = old != null && keepsTimer ? old.lease() : time.isZero() ? 0 : keys.grantLease(time);
        boolean isEqual = before != null && before.asReported().equals(check);
        if (old == null || !isEqual) {
            write(check, lease);
            if (before == null || !before.check().definition().equals(check.definition())) {
                indexActive(check);
            }
        } else if (!keepsTimer) {
            keys.put(old.key(), old.value(), lease);
        }
        if (old != null && !keepsTimer) {
            keys.endLease(old.lease());
        }
        return !isEqual;
    }

    /// Follows a change of the definition.
    private void indexActive(Check check) {
        var key = RegistryKeys.key(
                RegistryKeys.ACTIVE_CHECK, check.id().node(), check.id().name());
        if (isRunByMembers(check.definition())) {
            keys.put(key, Bytes.EMPTY);
            revisions.activeChecks();
        } else {
            deleteActive(key);
        }
    }

    private void deleteActive(Bytes key) {
        if (keys.get(key) != null) {
            keys.delete(key);
            revisions.activeChecks();
        }
    }

    static boolean isRunByMembers(CheckDefinition definition) {
        return definition.agent().isEmpty()
                && switch (definition.kind()) {
                    case HTTP, TCP, UDP, GRPC, H2PING, ALIAS -> true;
                    case REPORTED, TTL, SCRIPT -> false;
                };
    }

    private void write(Check check, long lease) {
        var health = damping.health(check.id(), check.health());
        var record = new CheckRecord(
                CheckRecord.withResult(check, health, check.output()), check.health(), keys.nextRevision());
        keys.put(RegistryKeys.check(check.id(), check.instance()), record.encode(), lease);
        revisions.checks();
        revisions.node(check.id().node());
    }

    /// The time until a check of the kind [CheckKind#TTL] becomes critical, or until the instance of a
    /// critical one is removed.
    ///
    /// @param check with the reported health
    /// @return zero for none
    static Duration timer(Check check) {
        var definition = check.definition();
        if (check.health() == Health.CRITICAL) {
            return check.instance().isEmpty() ? Duration.ZERO : definition.deregisterAfter();
        }
        return definition.kind() == CheckKind.TTL ? definition.interval() : Duration.ZERO;
    }

    /// Keeps the health of a check whose timer ended.
    void keep(KeyValue pair) {
        keys.put(pair.key(), pair.value());
    }

    /// Gives a check that stopped flapping the health that was reported last.
    ///
    /// @return whether it changed
    boolean restore(KeyValue pair) {
        var record = CheckRecord.decode(pair);
        if (record.reported() == record.check().health()) {
            return false;
        }
        write(record.asReported(), pair.lease());
        return true;
    }

    void delete(KeyValue pair) {
        var id = CheckRecord.decode(pair).check().id();
        keys.delete(pair.key());
        SpellingIndex.delete(RegistryKeys.instanceOf(id), keys);
        keys.endLease(pair.lease());
        deleteActive(RegistryKeys.key(RegistryKeys.ACTIVE_CHECK, id.node(), id.name()));
        damping.forget(id);
        revisions.checks();
        revisions.node(id.node());
    }
}
