package io.althing.feature.messaging.state.model;

/// @param firstOffset of the oldest message that is kept
/// @param nextOffset of the next message
/// @param sizeBytes of all messages that are kept
public record QueueState(int queue, long firstOffset, long nextOffset, long sizeBytes) {}
