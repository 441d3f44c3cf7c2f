package io.althing.client.messaging;

import io.althing.api.v1.SubscriptionDescription;
import java.util.List;

/// What a consumer group has left of a topic.
///
/// @param waiting messages that were never delivered
/// @param delivered deliveries without acknowledgement of all their messages
/// @param retries messages to be delivered again
/// @param blocked messages behind another one with the same order key
/// @param consumers requests that wait for messages
/// @param offsets where the group continues, by queue
public record SubscriptionState(
        String topic,
        String group,
        long waiting,
        int delivered,
        int retries,
        int blocked,
        int consumers,
        String filter,
        List<Long> offsets) {
    static SubscriptionState of(SubscriptionDescription wire) {
        return new SubscriptionState(
                wire.getTopic(),
                wire.getGroup(),
                wire.getWaiting(),
                wire.getDelivered(),
                wire.getRetries(),
                wire.getBlocked(),
                wire.getConsumers(),
                wire.getFilter(),
                List.copyOf(wire.getOffsetsList()));
    }
}
