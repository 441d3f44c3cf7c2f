package io.althing.client.messaging;

import java.util.List;

/// The backlog and position of one consumer group in one topic.
///
/// @param waiting the number of messages that have never been delivered
/// @param delivered the number of deliveries that still have unacknowledged messages
/// @param retries the number of messages that wait for redelivery
/// @param blocked the number of messages that wait behind another message with the same order key
/// @param consumers the number of requests that wait for messages
/// @param offsets for each queue, the offset at which the group continues
public record SubscriptionState(
        String topic,
        String group,
        long waiting,
        int delivered,
        int retries,
        int blocked,
        int consumers,
        String filter,
        List<Long> offsets) {}
