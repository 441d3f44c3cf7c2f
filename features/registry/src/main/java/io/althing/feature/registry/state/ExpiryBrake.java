package io.althing.feature.registry.state;

import static io.althing.feature.registry.state.RegistryTables.INSTANCES;
import static io.althing.feature.registry.state.RegistryTables.LOSSES;
import static io.althing.feature.registry.state.RegistryTables.OVERDUE;

import io.althing.feature.registry.state.RegistryTables.Overdue;
import io.althing.platform.state.Row;
import io.althing.store.module.Workspace;
import java.time.Duration;
import java.util.List;

/// Prevents a service from losing most of its instances at once, for example when a network fault
/// separates the clients from the cluster.
///
/// An instance is *lost* when its owner's lease expires, or when it becomes critical because its
/// health was not reported in time. Within one [#WINDOW], a service loses at most a third of its
/// instances, or [#LOSSES_MIN] if that is more. The registry keeps the other expired instances, and
/// marks them as *overdue*. In each further window, it drops overdue instances up to a tenth of the
/// service's original size, but at least 1 and at most 1,000.
///
/// For example, if all 300 instances of a service expire, 100 are lost at once, and then 30 each
/// minute.
record ExpiryBrake(Workspace keys) {
    /// The placeholder for the name of a check in [Overdue] when the lease of the instance's owner
    /// has expired.
    static final String OWNER = "";

    static final Duration WINDOW = Duration.ofMinutes(1);
    static final int LOSSES_MIN = 5;
    private static final int LOSSES_DIVISOR = 3;
    private static final int LATER_LOSSES_DIVISOR = 10;

    /// The maximum number of overdue instances that a service loses in each further window. It is
    /// limited because all these instances are removed in one revision.
    private static final int LATER_LOSSES_MAX = 1_000;

    /// The losses of one service in the current window.
    ///
    /// @param total the number of instances that the service had when the first of them was lost
    record Window(int total, int losses) {
        int lossesMax() {
            return Math.max(LOSSES_MIN, total / LOSSES_DIVISOR);
        }
    }

    /// Returns whether the service may lose one more instance now, and counts the loss if so. If
    /// the result is false, the caller must keep the instance as overdue.
    boolean loses(String service) {
        if (!OVERDUE.where(service).isEmpty(keys)) {
            return false;
        }
        Row<String, Window> row = LOSSES.row(keys, service);
        var window = row == null ? new Window(INSTANCES.where(service).count(keys), 0) : row.value();
        if (window.losses >= window.lossesMax()) {
            return false;
        }
        var next = new Window(window.total, window.losses + 1);
        LOSSES.put(keys, service, next, row == null ? keys.grantLease(WINDOW) : row.lease());
        return true;
    }

    /// Deletes the window of a service that no longer has any instances.
    static void forget(String service, Workspace keys) {
        Row<String, Window> row = LOSSES.row(keys, service);
        if (row != null) {
            LOSSES.delete(keys, service);
            keys.endLease(row.lease());
        }
    }

    /// Handles the end of a window. If the service has overdue instances, starts the next window
    /// and returns the instances that are lost now.
    List<Overdue> windowEnded(Row<String, Window> window) {
        String service = window.key();
        if (OVERDUE.where(service).isEmpty(keys)) {
            return List.of();
        }
        LOSSES.put(keys, service, window.value(), keys.grantLease(WINDOW));
        int losses = Math.clamp(window.value().total / LATER_LOSSES_DIVISOR, 1, LATER_LOSSES_MAX);
        return OVERDUE.where(service).keys(keys, losses);
    }
}
