package io.althing.feature.messaging.state.model;

/// The backlog of a consumer group in one topic.
///
/// @param waiting the number of stored messages that the group has never received
/// @param delivered the number of deliveries that still have unacknowledged messages
/// @param retries the number of messages that await redelivery, or that their order key no longer
///     blocks
/// @param blocked the number of messages that wait behind another message with the same order key
/// @param consumers the number of requests that wait for messages, plus the group's members that
///     read by offset
/// @param filter the filter that the group's consumers use
public record GroupState(
        String topic,
        String group,
        long waiting,
        int delivered,
        int retries,
        int blocked,
        int consumers,
        String filter) {}
