package io.althing.feature.messaging.state.model;

import java.util.List;

/// Messages that a consumer has to acknowledge.
///
/// @param expiresMillis since 1970: messages without acknowledgement are delivered again then
/// @param messages in the order of their queues
public record Delivery(long id, long expiresMillis, List<Received> messages) {
    public Delivery {
        messages = List.copyOf(messages);
    }

    /// @param attempt from 1
    public record Received(StoredMessage message, int attempt) {}

    public Handle handle(Received received) {
        return new Handle(id, received.message().position(), expiresMillis);
    }
}
