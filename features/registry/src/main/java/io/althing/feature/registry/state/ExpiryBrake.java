package io.althing.feature.registry.state;

import static io.althing.feature.registry.state.RegistryTables.INSTANCES;
import static io.althing.feature.registry.state.RegistryTables.LOSSES;
import static io.althing.feature.registry.state.RegistryTables.OVERDUE;

import io.althing.feature.registry.state.RegistryTables.Overdue;
import io.althing.platform.state.Row;
import io.althing.store.module.Workspace;
import java.time.Duration;
import java.util.List;

/// Keeps a service from losing most of its instances at once, as when a network fault separates
/// clients from the cluster.
///
/// An instance is lost when its owner's lease expires, or when it becomes critical as nothing was
/// reported in time. Within [#WINDOW] a service loses at most a third of its instances, but always up
/// to [#LOSSES_MIN]. The registry keeps the others, marked as overdue. Those that do not return are lost
/// later: in each further window a tenth of the service, from 1 to 1,000.
final class ExpiryBrake {
    /// In place of the name of a check.
    static final String OWNER = "";

    static final Duration WINDOW = Duration.ofMinutes(1);
    static final int LOSSES_MIN = 5;
    private static final int LOSSES_DIVISOR = 3;
    private static final int LATER_LOSSES_DIVISOR = 10;

    /// All of them leave in one revision.
    private static final int LATER_LOSSES_MAX = 1_000;

    private final Workspace keys;

    ExpiryBrake(Workspace keys) {
        this.keys = keys;
    }

    /// @param total instances of the service when the first of them was lost
    record Window(int total, int losses) {
        int lossesMax() {
            return Math.max(LOSSES_MIN, total / LOSSES_DIVISOR);
        }
    }

    /// Counts an instance as lost, if the service may lose one more now. If not, it is to be kept.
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

    /// Ends the window of a service without instances.
    static void forget(String service, Workspace keys) {
        Row<String, Window> row = LOSSES.row(keys, service);
        if (row != null) {
            LOSSES.delete(keys, service);
            keys.endLease(row.lease());
        }
    }

    /// Begins the next window if instances are overdue, and returns those that are lost now.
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
