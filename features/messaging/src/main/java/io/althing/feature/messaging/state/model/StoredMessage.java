package io.althing.feature.messaging.state.model;

/// A message that is stored in a topic, with its position.
///
/// @param storedMillis the time at which it was stored, in milliseconds since 1970. It never
///     decreases within a queue
public record StoredMessage(Position position, long storedMillis, Message message) {}
