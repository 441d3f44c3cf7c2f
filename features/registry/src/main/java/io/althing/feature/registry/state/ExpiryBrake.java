package io.althing.feature.registry.state;

import io.althing.feature.registry.state.model.InstanceId;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;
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
    private record Window(int total, int losses) {
        Bytes encode() {
            return Bytes.wrap(
                    new ByteWriter(8).writeVarint(total).writeVarint(losses).toByteArray());
        }

        int lossesMax() {
            return Math.max(LOSSES_MIN, total / LOSSES_DIVISOR);
        }

        static Window decode(KeyValue pair) {
            var in = new ByteReader(pair.value().array());
            return new Window((int) in.readVarint(), (int) in.readVarint());
        }
    }

    /// For tests: whether the number of losses is within the limit.
    static boolean isWithinLimit(KeyValue window) {
        var decoded = Window.decode(window);
        return decoded.losses <= decoded.lossesMax();
    }

    /// Counts an instance as lost, if the service may lose one more now. If not, it is to be kept.
    boolean loses(String service) {
        if (keys.count(overdue(service)) > 0) {
            return false;
        }
        var key = RegistryKeys.key(RegistryKeys.LOSSES, service);
        var pair = keys.get(key);
        var window = pair == null ? new Window(keys.count(InstanceChange.range(service)), 0) : Window.decode(pair);
        if (window.losses >= window.lossesMax()) {
            return false;
        }
        var next = new Window(window.total, window.losses + 1);
        keys.put(key, next.encode(), pair == null ? keys.grantLease(WINDOW) : pair.lease());
        return true;
    }

    /// The keys of instances and checks that are overdue.
    static KeyRange overdue(String service) {
        return RegistryKeys.range(RegistryKeys.OVERDUE, service);
    }

    static boolean isOverdue(String service, InstanceId id, KeyspaceView keys) {
        return keys.count(overdue(service, id)) > 0;
    }

    static KeyRange overdue(String service, InstanceId id) {
        return RegistryKeys.range(RegistryKeys.OVERDUE, service, id.node(), id.name());
    }

    /// The name of the check in a key of [#overdue].
    static String check(Bytes key) {
        return RegistryKeys.names(key).get(3);
    }

    /// @param check that is overdue, or [#OWNER] if it is the owner's lease
    void keep(String service, InstanceId id, String check) {
        keys.put(RegistryKeys.key(RegistryKeys.OVERDUE, service, id.node(), id.name(), check), Bytes.EMPTY);
    }

    /// @return whether it was overdue
    boolean returned(String service, InstanceId id, String check) {
        var key = RegistryKeys.key(RegistryKeys.OVERDUE, service, id.node(), id.name(), check);
        boolean wasOverdue = keys.get(key) != null;
        keys.delete(key);
        return wasOverdue;
    }

    /// Ends the window of a service without instances.
    static void forget(String service, Workspace keys) {
        var window = keys.get(RegistryKeys.key(RegistryKeys.LOSSES, service));
        if (window != null) {
            keys.delete(window.key());
            keys.endLease(window.lease());
        }
    }

    /// Called when a window ends. Begins the next one if instances are overdue.
    ///
    /// @return the keys of those that are lost now
    List<KeyValue> windowEnded(KeyValue window) {
        String service = RegistryKeys.names(window.key()).getFirst();
        if (keys.count(overdue(service)) == 0) {
            return List.of();
        }
        keys.put(window.key(), window.value(), keys.grantLease(WINDOW));
        int losses = Math.clamp(Window.decode(window).total / LATER_LOSSES_DIVISOR, 1, LATER_LOSSES_MAX);
        return keys.range(overdue(service), losses);
    }
}
