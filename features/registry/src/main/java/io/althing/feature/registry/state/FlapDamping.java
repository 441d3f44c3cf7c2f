package io.althing.feature.registry.state;

import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.time.Duration;

/// A check that becomes critical [#FAILURES_MAX] times within [#WINDOW] is flapping: it stays
/// critical, whatever is reported, until it did not fail for the same time. Clients then do not
/// follow each change of an instance that fails every few seconds.
///
/// The number of failures is in a key that is attached to a timer.
final class FlapDamping {
    static final int FAILURES_MAX = 5;
    static final Duration WINDOW = Duration.ofMinutes(1);

    private final Workspace keys;

    FlapDamping(Workspace keys) {
        this.keys = keys;
    }

    private static Bytes key(CheckId id) {
        return RegistryKeys.key(RegistryKeys.FAILURES, id.node(), id.name());
    }

    static boolean isFlapping(CheckId id, KeyspaceView keys) {
        var pair = keys.get(key(id));
        return pair != null && RegistryKeys.number(pair.value()) >= FAILURES_MAX;
    }

    /// Counts a failure.
    void failed(CheckId id) {
        var pair = keys.get(key(id));
        if (pair == null) {
            keys.put(key(id), RegistryKeys.value(1), keys.grantLease(WINDOW));
            return;
        }
        long failures = Math.min(FAILURES_MAX, RegistryKeys.number(pair.value()) + 1);
        if (failures < FAILURES_MAX) {
            keys.put(pair.key(), RegistryKeys.value(failures), pair.lease());
        } else {
            keys.put(pair.key(), RegistryKeys.value(failures), keys.grantLease(WINDOW));
            keys.endLease(pair.lease());
        }
    }

    /// The health that counts for a check.
    Health health(CheckId id, Health reported) {
        return isFlapping(id, keys) ? Health.CRITICAL : reported;
    }

    void forget(CheckId id) {
        var pair = keys.get(key(id));
        if (pair != null) {
            keys.delete(pair.key());
            keys.endLease(pair.lease());
        }
    }
}
