package io.althing.feature.messaging.state;

import io.althing.feature.messaging.state.MessagingOperation.Take;
import io.althing.feature.messaging.state.MessagingResponse.Reason;
import io.althing.feature.messaging.state.entry.MessagingKeys;
import io.althing.feature.messaging.state.entry.RecordCodec;
import io.althing.feature.messaging.state.entry.Subscription;
import io.althing.feature.messaging.state.filter.MessageFilter;
import io.althing.store.module.Workspace;

/// Decides which filter a group has for a topic. The group skips for good what its filter leaves
/// out, so a consumer must not replace the filter of others by one that selects less.
final class GroupFilters {
    /// How long a filter stays after its consumers were seen: they pause between requests, and
    /// connect again after failures.
    private static final long KEPT_MILLIS = 30_000;

    /// Saves a write for most requests.
    private static final long PRECISION_MILLIS = 2_000;

    private final Workspace keys;
    private final long nowMillis;

    GroupFilters(Workspace keys, long nowMillis) {
        this.keys = keys;
        this.nowMillis = nowMillis;
    }

    /// Returns the subscription with the filter of a request. A wider filter takes effect at once.
    ///
    /// @throws RefusalException if the filter is invalid, or leaves out what other consumers want
    Subscription select(Take take, Subscription subscription) throws RefusalException {
        MessageFilter wanted;
        try {
            wanted = MessageFilter.parse(take.filter());
        } catch (IllegalArgumentException e) {
            throw new RefusalException(Reason.BAD_FILTER, String.valueOf(e.getMessage()));
        }
        var selected = subscription;
        if (!take.filter().equals(subscription.filter)) {
            var current = MessageFilter.parse(subscription.filter);
            if (!wanted.covers(current) && isInUse(take, subscription)) {
                String filter = subscription.filter.isBlank() ? "*" : subscription.filter;
                throw new RefusalException(
                        Reason.OTHER_FILTER,
                        take.group() + " reads " + take.topic() + " with the filter \"" + filter + "\"");
            }
            if (!wanted.covers(current) || !current.covers(wanted)) {
                // These consumers would get messages that they have not asked for. They ask again, and are refused.
                keys.rangeWithoutValues(
                                MessagingKeys.allOf(MessagingKeys.WAITER, take.topic(), take.group()),
                                Integer.MAX_VALUE)
                        .forEach(waiter -> keys.delete(waiter.key()));
                selected = subscription.withFilter(take.filter());
            }
        }
        markUsed(take.topic(), take.group(), selected);
        return selected;
    }

    private boolean isInUse(Take take, Subscription subscription) {
        return subscription.usedMillis != 0 && nowMillis - subscription.usedMillis < KEPT_MILLIS
                || keys.count(MessagingKeys.allOf(MessagingKeys.WAITER, take.topic(), take.group())) > 0
                || keys.count(MessagingKeys.allOf(MessagingKeys.DELIVERY, take.topic(), take.group())) > 0;
    }

    /// Notes that a consumer was there until now, and stores the subscription if that changes it.
    void markUsed(String topic, String group, Subscription subscription) {
        if (subscription.usedMillis == 0 || nowMillis - subscription.usedMillis >= PRECISION_MILLIS) {
            subscription.usedMillis = nowMillis;
            keys.put(MessagingKeys.named(MessagingKeys.SUBSCRIPTION, topic, group), RecordCodec.encode(subscription));
        }
    }
}
