package io.althing.feature.messaging.state.model;

/// The type of a topic, which decides which messages it accepts.
public enum TopicType {
    /// Accepts all kinds of messages.
    ANY,
    /// Accepts only messages that have no order key and are delivered immediately.
    NORMAL,
    /// Accepts only messages with an order key.
    ORDERED,
    /// Accepts only messages with a delivery time.
    DELAYED,
    /// Accepts only transactional messages, which are prepared first and committed later.
    TRANSACTIONAL
}
