package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.entry.MessagingTables.DELIVERIES;
import static io.althing.feature.messaging.state.entry.MessagingTables.SUBSCRIPTIONS;
import static io.althing.feature.messaging.state.entry.MessagingTables.WAITERS;

import io.althing.feature.messaging.state.MessagingOperation.Take;
import io.althing.feature.messaging.state.entry.MessagingTables.SubscriptionKey;
import io.althing.feature.messaging.state.entry.StoredSubscription;
import io.althing.feature.messaging.state.filter.MessageFilter;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.store.module.Workspace;

/// Decides which filter a group uses for a topic. A group permanently skips the messages that its
/// filter rejects, so a consumer must not replace the filter of other active consumers with a
/// narrower filter.
record GroupFilters(Workspace keys) {
    /// How long a filter counts as in use after its consumers were last seen. Consumers pause
    /// between requests, and reconnect after failures.
    private static final long KEPT_MILLIS = 30_000;

    /// The precision of the time of last use. Updating that time only this often saves a write for
    /// most requests.
    private static final long PRECISION_MILLIS = 2_000;

    /// Applies the filter of a request to the subscription, and returns the updated subscription. A
    /// wider filter takes effect at once. Refuses a filter that is not valid, or that rejects
    /// messages which other active consumers want.
    StoredSubscription select(Take take, StoredSubscription subscription) {
        MessageFilter wanted;
        try {
            wanted = MessageFilter.parse(take.filter(), keys.budget(), keys.featureLevel());
        } catch (IllegalArgumentException e) {
            throw MessagingRefusal.BAD_FILTER.because("the filter cannot be used: " + e.getMessage());
        }
        var selected = subscription;
        if (!take.filter().equals(subscription.filter())) {
            var current = MessageFilter.parse(subscription.filter(), keys.budget(), keys.featureLevel());
            if (!wanted.covers(current) && isInUse(take, subscription)) {
                String filter = subscription.filter().isBlank() ? "*" : subscription.filter();
                throw MessagingRefusal.OTHER_FILTER.because(
                        "the consumer group " + take.group() + " reads " + take.topic() + " with the filter \"" + filter
                                + "\", and its consumers would lose what this filter leaves out:"
                                + " use the same filter or another group,"
                                + " or stop them and wait for 30 s after their last delivery has ended");
            }
            if (!wanted.covers(current) || !current.covers(wanted)) {
                // Cancel the waiting requests, which would otherwise get messages that they did not ask for. Their
                // consumers ask again and are refused.
                WAITERS.where(take.topic(), take.group()).delete(keys, Integer.MAX_VALUE);
                selected = subscription.withFilter(take.filter(), 0);
            }
        }
        return markUsed(take.topic(), take.group(), selected);
    }

    private boolean isInUse(Take take, StoredSubscription subscription) {
        return isUsedWithin(KEPT_MILLIS, subscription)
                || !WAITERS.where(take.topic(), take.group()).isEmpty(keys)
                || !DELIVERIES.where(take.topic(), take.group()).isEmpty(keys);
    }

    private boolean isUsedWithin(long millis, StoredSubscription subscription) {
        return subscription.usedMillis() != 0 && keys.timeMillis() - subscription.usedMillis() < millis;
    }

    /// Records that a consumer is using the subscription now, and returns the subscription as it is
    /// then stored.
    StoredSubscription markUsed(String topic, String group, StoredSubscription subscription) {
        if (isUsedWithin(PRECISION_MILLIS, subscription)) {
            return subscription;
        }
        var used = subscription.withFilter(subscription.filter(), keys.timeMillis());
        SUBSCRIPTIONS.put(keys, new SubscriptionKey(topic, group), used);
        return used;
    }
}
