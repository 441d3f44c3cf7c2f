package io.althing.feature.messaging.state.entry;

import static io.althing.feature.messaging.state.entry.MessagingTables.DELIVERIES;

import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import java.util.List;
import java.util.Objects;

/// The open deliveries of one consumer. They decide what the consumer may get next; see
/// [Isolation]. An instance is valid until the deliveries change.
public final class HeldDeliveries {
    private final KeyspaceView keys;
    private final List<Bytes> held;

    /// @param lease the lease of the consumer's stream; 0 for a consumer that polls, whose earlier
    ///     deliveries are not known
    public HeldDeliveries(KeyspaceView keys, long lease) {
        this.keys = keys;
        this.held = lease == 0
                ? List.of()
                : keys.leaseKeys(lease).stream().filter(DELIVERIES::has).toList();
    }

    public boolean isEmpty() {
        return held.isEmpty();
    }

    /// Returns whether the consumer may get a message that is not isolated.
    ///
    /// While an isolated message is due, a consumer gets nothing until it has settled what it
    /// holds. Otherwise steady traffic would keep the isolated message waiting forever. A consumer
    /// that holds a message whose handler may hang does not wait for that handler.
    public boolean acceptsOthers(boolean isIsolatedDue) {
        if (held.size() == 1 && has(Isolation.AFTER_CRASH)) {
            return false;
        }
        return !isIsolatedDue || held.isEmpty() || has(Isolation.AFTER_EXPIRY);
    }

    private boolean has(Isolation isolation) {
        return held.stream()
                .map(key -> Objects.requireNonNull(DELIVERIES.get(keys, DELIVERIES.keyOf(key))))
                .anyMatch(delivery -> delivery.isolation() == isolation);
    }
}
