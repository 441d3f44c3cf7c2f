package io.althing.feature.messaging.state.model;

/// Which messages a topic accepts.
public enum TopicType {
    /// All.
    ANY,
    /// Messages without order key that are delivered at once.
    NORMAL,
    /// Messages with an order key.
    ORDERED,
    /// Messages with a delivery time.
    DELAYED,
    /// Messages that are prepared first.
    TRANSACTIONAL
}
