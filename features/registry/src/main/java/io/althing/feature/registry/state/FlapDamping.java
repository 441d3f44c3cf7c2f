package io.althing.feature.registry.state;

import static io.althing.feature.registry.state.RegistryTables.FAILURES;

import io.althing.feature.registry.state.model.CheckId;
import io.althing.platform.state.Row;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.time.Duration;

/// Keeps flapping checks critical. A check is *flapping* if it becomes critical [#FAILURES_MAX]
/// times within [#WINDOW]. It then stays critical, whatever is reported, until a whole window has
/// passed without a new failure. This spares clients from following every change of an instance
/// that fails every few seconds.
///
/// The number of failures is stored in a row that is attached to a lease, which ends with the
/// window.
record FlapDamping(Workspace keys) {
    static final int FAILURES_MAX = 5;
    static final Duration WINDOW = Duration.ofMinutes(1);

    static boolean isFlapping(CheckId id, KeyspaceView keys) {
        Integer failures = FAILURES.get(keys, id);
        return failures != null && failures >= FAILURES_MAX;
    }

    /// Records that the check has become critical.
    void failed(CheckId id) {
        Row<CheckId, Integer> row = FAILURES.row(keys, id);
        if (row == null) {
            FAILURES.put(keys, id, 1, keys.grantLease(WINDOW));
        } else if (row.value() + 1 < FAILURES_MAX) {
            FAILURES.put(keys, id, row.value() + 1, row.lease());
        } else {
            FAILURES.put(keys, id, FAILURES_MAX, keys.grantLease(WINDOW));
            keys.endLease(row.lease());
        }
    }

    void forget(CheckId id) {
        Row<CheckId, Integer> row = FAILURES.row(keys, id);
        if (row != null) {
            FAILURES.delete(keys, id);
            keys.endLease(row.lease());
        }
    }
}
