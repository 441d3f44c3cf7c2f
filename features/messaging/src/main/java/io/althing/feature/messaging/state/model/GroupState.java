package io.althing.feature.messaging.state.model;

/// What a consumer group has left of one topic.
///
/// @param waiting messages that were never delivered, and are still kept
/// @param delivered deliveries without acknowledgement of all their messages
/// @param retries messages to be delivered again, or whose turn has come
/// @param blocked messages behind another one with the same order key
/// @param consumers requests that wait for messages, and the members of the group that read by offset
/// @param filter of its consumers
public record GroupState(
        String topic,
        String group,
        long waiting,
        int delivered,
        int retries,
        int blocked,
        int consumers,
        String filter) {}
