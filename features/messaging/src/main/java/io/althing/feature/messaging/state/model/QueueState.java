package io.althing.feature.messaging.state.model;

/// The range of offsets and the size of one queue.
///
/// @param firstOffset the offset of the oldest message that is kept
/// @param nextOffset the offset that the next message gets
/// @param sizeBytes the size of all messages that are kept
public record QueueState(int queue, long firstOffset, long nextOffset, long sizeBytes) {}
