package io.althing.feature.messaging.state.entry;

import io.althing.feature.messaging.state.model.Position;
import java.util.List;

/// A delivery as it is stored: the messages that are not acknowledged yet.
public record StoredDelivery(long expiresMillis, List<Entry> entries) {
    public StoredDelivery {
        entries = List.copyOf(entries);
    }

    /// One unacknowledged message of a delivery.
    ///
    /// @param attempt the number of this attempt, starting at 1
    /// @param orderKey the order key that the message blocks for its group; empty if none
    public record Entry(Position position, int attempt, String orderKey) {}
}
