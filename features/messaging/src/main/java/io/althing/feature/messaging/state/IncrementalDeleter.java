package io.althing.feature.messaging.state;

import io.althing.feature.messaging.state.entry.DueTask;
import io.althing.feature.messaging.state.entry.MessagingKeys;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.Workspace;

/// Deletes in steps what a deleted topic had, or what a group has forgotten.
final class IncrementalDeleter {
    private static final int DELETED_MAX = 500;

    private static final char[] OF_GENERATION = {MessagingKeys.RETRY, MessagingKeys.ORDER, MessagingKeys.BLOCKED};

    private static final char[] OF_TOPIC = {
        MessagingKeys.WAITER,
        MessagingKeys.DELIVERY,
        MessagingKeys.RETRY,
        MessagingKeys.ORDER,
        MessagingKeys.BLOCKED,
        MessagingKeys.SUBSCRIPTION,
        MessagingKeys.MESSAGES,
        MessagingKeys.QUEUE
    };

    private final Workspace keys;

    IncrementalDeleter(Workspace keys) {
        this.keys = keys;
    }

    /// Does a part of a task, and leaves the rest for the next time.
    ///
    /// @return how many keys it has deleted
    int delete(DueTask task) {
        String topic = task.name();
        boolean isTopic = task.second().isEmpty();
        int left = DELETED_MAX;
        for (char kind : isTopic ? OF_TOPIC : OF_GENERATION) {
            var range = isTopic ? MessagingKeys.allOf(kind, topic) : MessagingKeys.allOf(kind, topic, task.second());
            left -= delete(kind, range, left);
        }
        if (left == 0) {
            keys.put(MessagingKeys.timer(0, task), Bytes.EMPTY);
        } else if (isTopic) {
            keys.delete(MessagingKeys.named(MessagingKeys.TOPIC, topic));
        }
        return DELETED_MAX - left;
    }

    private int delete(char kind, KeyRange range, int limit) {
        if (limit == 0) {
            return 0;
        }
        var pairs = keys.rangeWithoutValues(range, limit);
        for (KeyValue pair : pairs) {
            if (kind == MessagingKeys.SUBSCRIPTION) {
                String topic = MessagingKeys.first(pair.key());
                keys.delete(MessagingKeys.named(MessagingKeys.TOPIC_OF_GROUP, MessagingKeys.second(pair.key()), topic));
            }
            keys.delete(pair.key());
        }
        return pairs.size();
    }
}
