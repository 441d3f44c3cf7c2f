package io.althing.feature.messaging.state.model;

import java.util.List;

/// A set of messages that were given to one consumer, which must acknowledge them.
///
/// @param expiresMillis the steady time at which unacknowledged messages are
///     redelivered
/// @param messages the messages; those of one queue are in the order of that queue
/// @param isIsolated whether the delivery has one message, which had to be delivered alone
public record Delivery(long id, long expiresMillis, List<Received> messages, boolean isIsolated) {
    public Delivery {
        messages = List.copyOf(messages);
    }

    /// One message of a delivery.
    ///
    /// @param attempt the number of this delivery attempt, starting at 1
    public record Received(StoredMessage message, int attempt) {}

    public Handle handle(Received received) {
        return new Handle(id, received.message().position(), expiresMillis);
    }
}
