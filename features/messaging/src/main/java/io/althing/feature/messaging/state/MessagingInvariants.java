package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.entry.MessagingTables.BATCHES;
import static io.althing.feature.messaging.state.entry.MessagingTables.BLOCKED;
import static io.althing.feature.messaging.state.entry.MessagingTables.DELIVERIES;
import static io.althing.feature.messaging.state.entry.MessagingTables.ORDER_KEYS;
import static io.althing.feature.messaging.state.entry.MessagingTables.REPLAYS;
import static io.althing.feature.messaging.state.entry.MessagingTables.RETRIES;
import static io.althing.feature.messaging.state.entry.MessagingTables.SUBSCRIPTIONS;
import static io.althing.feature.messaging.state.entry.MessagingTables.TIMERS;
import static io.althing.feature.messaging.state.entry.MessagingTables.TOPICS;
import static io.althing.feature.messaging.state.entry.MessagingTables.WAITERS;
import static io.althing.platform.state.StateInvariant.require;

import io.althing.feature.messaging.state.entry.DueTask;
import io.althing.feature.messaging.state.entry.HeldDeliveries;
import io.althing.feature.messaging.state.entry.MessagingTables.BatchKey;
import io.althing.feature.messaging.state.entry.MessagingTables.Generation;
import io.althing.feature.messaging.state.entry.MessagingTables.OrderKey;
import io.althing.feature.messaging.state.entry.MessagingTables.RetryKey;
import io.althing.feature.messaging.state.entry.MessagingTables.SubscriptionKey;
import io.althing.feature.messaging.state.entry.StoredSubscription;
import io.althing.feature.messaging.state.entry.TopicBacklog;
import io.althing.feature.messaging.state.model.Position;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.platform.state.Row;
import io.althing.store.module.KeyspaceView;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Checks the invariants between the rows of the messaging state machine. Used by tests.
final class MessagingInvariants {
    private static final int ALL = Integer.MAX_VALUE;

    private final KeyspaceView keys;
    private final MessagingReader reader;
    private final Set<DueTask> tasks = new LinkedHashSet<>();

    MessagingInvariants(KeyspaceView keys) {
        this.keys = keys;
        this.reader = new MessagingReader(keys);
    }

    void check() {
        TIMERS.all().keys(keys, ALL).forEach(timer -> tasks.add(timer.task()));
        // Skip deleted topics, because their rows are purged in several steps.
        TOPICS.all().values(keys, ALL).stream()
                .filter(each -> !each.isDeleted())
                .forEach(each -> check(each.topic()));
        for (var row : SUBSCRIPTIONS.all().rows(keys, ALL)) {
            String group = row.key().group();
            require(reader.group(group) != null, "group " + group + " exists");
            if (reader.topic(row.key().topic()) != null) {
                var generation =
                        new Generation(row.key().topic(), group, row.value().generation());
                checkOrder(generation);
                checkReplays(row, generation);
                checkServed(generation, row.value().offsets());
            }
        }
    }

    private void check(Topic topic) {
        for (int queue = 0; queue < topic.queues(); queue++) {
            var end = reader.end(topic.name(), queue);
            long size = 0;
            long last = -1;
            for (BatchKey key : BATCHES.where(topic.name(), queue).keys(keys, ALL)) {
                size += key.sizeBytes();
                require(key.firstOffset() > last && key.lastOffset() < end.nextOffset(), "offsets grow in " + topic);
                last = key.lastOffset();
            }
            require(size == end.sizeBytes(), "the size of " + topic + " is known");
            require(size == 0 || end.timerMillis() != 0, "old messages of " + topic + " are deleted");
        }
    }

    private void checkServed(Generation generation, List<Long> next) {
        String topic = generation.topic();
        String group = generation.group();
        boolean isIsolatedDue = !RETRIES.where(generation, RetryKey.ISOLATED).isEmpty(keys);
        var ready = WAITERS.where(topic, group).values(keys, ALL).stream()
                .map(demand -> new HeldDeliveries(keys, demand.isolates() ? demand.deliveryLease() : 0))
                .filter(held -> held.acceptsOthers(isIsolatedDue))
                .toList();
        boolean isServed = ready.isEmpty()
                || tasks.contains(new DueTask.ServeGroup(topic, group))
                || tasks.contains(new DueTask.ServeTopic(topic))
                || tasks.stream()
                        .anyMatch(task -> task instanceof DueTask.ServeLaterGroups later
                                && later.topic().equals(topic)
                                && later.group().compareTo(group) < 0)
                || DELIVERIES.where(topic, group).count(keys) >= Dispatcher.DELIVERIES_MAX
                || BLOCKED.where(generation).count(keys) >= Dispatcher.BLOCKED_MAX;
        if (!isServed) {
            // Requests deliver all messages that are due, so no message may be pending while consumers wait.
            var retries = RETRIES.where(generation);
            var wanted = ready.stream().anyMatch(HeldDeliveries::isEmpty)
                    ? retries
                    : retries.after(generation, RetryKey.ISOLATED);
            require(wanted.isEmpty(keys), "consumers of " + group + " are served");
            for (int queue = 0; queue < next.size(); queue++) {
                require(
                        next.get(queue) == reader.end(topic, queue).nextOffset(),
                        "consumers of " + group + " are served");
            }
        }
    }

    /// Checks that each replay that counts as under way is delivered or waits for a retry. Its dead
    /// letter could otherwise never be replayed again.
    private void checkReplays(Row<SubscriptionKey, StoredSubscription> subscription, Generation generation) {
        var replays = REPLAYS.where(generation).keys(keys, ALL);
        if (!replays.isEmpty()) {
            var unsettled =
                    new TreeSet<>(TopicBacklog.unsettled(keys, subscription).toList());
            replays.forEach(replay -> require(
                    unsettled.contains(new Position(Position.DEAD_LETTERS, replay.offset())),
                    replay + " is under way"));
        }
    }

    /// Checks that exactly one message is active, meaning delivered or awaiting a retry, for each
    /// order key in use.
    private void checkOrder(Generation generation) {
        var active = new TreeMap<String, Integer>();
        for (var delivery :
                DELIVERIES.where(generation.topic(), generation.group()).rows(keys, ALL)) {
            require(!delivery.value().entries().isEmpty(), "a delivery has messages");
            require(
                    tasks.contains(new DueTask.EndDelivery(delivery.key())),
                    "a delivery of " + generation.group() + " ends");
            delivery.value().entries().forEach(entry -> active.merge(entry.orderKey(), 1, Integer::sum));
        }
        RETRIES.where(generation).values(keys, ALL).forEach(retry -> active.merge(retry.orderKey(), 1, Integer::sum));
        active.remove("");
        active.forEach((orderKey, count) -> {
            require(count == 1, orderKey + " has one message at a time");
            require(ORDER_KEYS.contains(keys, new OrderKey(generation, orderKey)), orderKey + " blocks others");
        });
        require(active.size() == ORDER_KEYS.where(generation).count(keys), "each order key that blocks has a message");
    }
}
