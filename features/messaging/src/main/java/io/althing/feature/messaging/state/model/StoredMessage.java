package io.althing.feature.messaging.state.model;

/// A message in its topic.
///
/// @param storedMillis since 1970; does not decrease in a queue
public record StoredMessage(Position position, long storedMillis, Message message) {}
