package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.entry.MessagingTables.DELIVERIES;
import static io.althing.feature.messaging.state.entry.MessagingTables.GROUPS;
import static io.althing.feature.messaging.state.entry.MessagingTables.SUBSCRIPTIONS;
import static io.althing.feature.messaging.state.entry.MessagingTables.TOPICS;
import static io.althing.feature.messaging.state.entry.MessagingTables.WAITERS;

import io.althing.feature.messaging.state.entry.DueTask;
import io.althing.feature.messaging.state.entry.MessagingTables;
import io.althing.feature.messaging.state.entry.MessagingTables.Generation;
import io.althing.feature.messaging.state.entry.MessagingTables.SubscriptionKey;
import io.althing.feature.messaging.state.entry.MessagingTables.TopicEntry;
import io.althing.feature.messaging.state.entry.StoredSubscription;
import io.althing.feature.messaging.state.entry.TopicBacklog;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.feature.messaging.state.model.QueueState;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.platform.state.Refusal;
import io.althing.store.auth.User;
import io.althing.store.data.Limit;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Creates, updates and deletes topics and groups.
final class TopicWriter {
    @Limit(
            of = "consumer groups that subscribe to one topic, in a cluster with teams",
            per = Limit.Per.CLUSTER,
            shared = true)
    static final int SUBSCRIPTIONS_MAX = 2_000;

    @Limit(of = "consumer groups of one team or user, in a cluster with teams", per = Limit.Per.OWNER)
    static final int GROUPS_MAX = 10_000;

    private final Workspace keys;
    private final MessagingReader reader;

    TopicWriter(Workspace keys) {
        this.keys = keys;
        this.reader = new MessagingReader(keys);
    }

    /// Creates or updates a topic, and returns true if it was created.
    boolean save(Topic topic, boolean isNew) {
        var existing = TOPICS.get(keys, topic.name());
        if (existing != null && existing.isDeleted()) {
            throw MessagingRefusal.BEING_DELETED.because("the topic " + topic.name()
                    + " was deleted, and its messages are still being removed: try again soon");
        }
        if (existing != null && existing.topic().equals(topic)) {
            return false;
        }
        if (existing != null && isNew) {
            throw MessagingRefusal.exists(topic.name());
        }
        if (existing == null && !isNew) {
            keys.useQuotaReserve();
        }
        int orderQueues = existing == null ? 0 : existing.orderQueues();
        if (existing != null && existing.topic().queues() != topic.queues()) {
            orderQueues = addQueues(existing, topic);
        }
        TOPICS.put(keys, topic.name(), new TopicEntry(topic, false, orderQueues));
        if (existing != null
                && (existing.topic().retentionMillis() != topic.retentionMillis()
                        || existing.topic().retentionBytes() > topic.retentionBytes())) {
            freeSpace(() -> {
                for (int queue = 0; queue < topic.queues(); queue++) {
                    new DueTask.DeleteOld(topic.name(), queue).runAt(0, keys);
                }
            });
        }
        return existing == null;
    }

    /// Lets all groups begin at the start of the new queues, and returns the topic's next
    /// [TopicEntry#orderQueues]. Refuses a change that would lose messages.
    private int addQueues(TopicEntry existing, Topic topic) {
        Topic before = existing.topic();
        if (topic.queues() < before.queues()) {
            throw MessagingRefusal.EXISTS.because("the topic " + topic.name() + " has " + before.queues()
                    + " queues, and queues cannot be removed: keep this number, or create another topic");
        }
        if (topic.name().startsWith(ConsumerGroup.retries(""))) {
            throw MessagingRefusal.EXISTS.because("the retry topic " + topic.name()
                    + " cannot get more queues: add queues to the topics that its group reads");
        }
        long largestBytes = reader.queues(before).stream()
                .mapToLong(QueueState::sizeBytes)
                .max()
                .orElse(0);
        if (largestBytes > topic.queueBytesMax()) {
            throw MessagingRefusal.EXISTS.because("the queues share the retention of the topic " + topic.name()
                    + ", so more queues would delete messages: first raise the retention to "
                    + largestBytes * topic.queues() + " bytes with ctl topic retention");
        }
        for (var row : SUBSCRIPTIONS.where(topic.name()).rows(keys, Integer.MAX_VALUE)) {
            var next = new ArrayList<>(row.value().next());
            next.addAll(Collections.nCopies(topic.queues() - next.size(), 0L));
            var wider = row.value().movedTo(row.value().generation(), next);
            // With the account 0, the row stays charged to the group's user.
            keys.runOnAccount(0, () -> SUBSCRIPTIONS.put(keys, row.key(), wider));
        }
        if (largestBytes == 0) {
            return 0;
        }
        return existing.orderQueues() == 0 ? before.queues() : existing.orderQueues();
    }

    /// Refuses messages that would exceed the topic's quota. This is checked only when a client
    /// sends them: delayed and prepared messages that were accepted are always delivered.
    void checkQuota(Topic topic, List<Message> messages) {
        new TopicBacklog(keys, topic).requireSpace();
        if (!topic.hasQuota()) {
            return;
        }
        long count = 0;
        long bytes = 0;
        for (int queue = 0; queue < topic.queues(); queue++) {
            var end = reader.end(topic.name(), queue);
            count += end.nextOffset() - end.firstOffset();
            bytes += end.sizeBytes();
        }
        checkQuota(topic, "messages", count, messages.size(), topic.quotaMessages());
        long more = messages.stream().mapToLong(Message::sizeBytes).sum();
        checkQuota(topic, "bytes", bytes, more, topic.quotaBytes());
    }

    private static void checkQuota(Topic topic, String unit, long kept, long more, long quota) {
        if (quota != 0 && kept + more > quota) {
            throw MessagingRefusal.TOPIC_FULL.because("the topic is full: " + topic.name() + " keeps " + kept + " "
                    + unit + " of " + quota + ", and the request has " + more
                    + "; wait until its retention deletes old messages, or raise its quota with ctl topic quota");
        }
    }

    void delete(String name) {
        freeSpace(() -> {
            TOPICS.put(keys, name, new TopicEntry(reader.requireTopic(name), true, 0));
            new DueTask.PurgeTopic(name).runAt(0, keys);
        });
    }

    /// Runs a deletion, and counts the rows that it writes as root's storage. So a user who is far
    /// above its storage limit can still free space.
    private void freeSpace(Runnable work) {
        keys.runOnAccount(User.account(User.ROOT), work);
    }

    /// Creates or updates a group, and returns true if it was created.
    boolean save(ConsumerGroup group, boolean isNew) {
        var existing = reader.group(group.name());
        if (isNew && existing != null && !existing.equals(group)) {
            throw MessagingRefusal.exists(group.name());
        }
        if (existing == null) {
            requireSpaceForGroup(keys);
        }
        if (!group.equals(existing)) {
            GROUPS.put(keys, group.name(), group);
        }
        MessagingTables.GROUP_USES.delete(keys, group.name());
        return existing == null;
    }

    void deleteGroup(String name) {
        if (reader.group(name) == null) {
            throw MessagingRefusal.noSuchGroup(name);
        }
        long barredUntilMillis = new IdleGroups(keys).barEnd(name);
        long owner = barredUntilMillis == 0 ? 0 : keys.accountOf(GROUPS.bytesOf(name));
        for (String topic : reader.topicsOf(name)) {
            unsubscribe(topic, name);
        }
        GROUPS.delete(keys, name);
        MessagingTables.BROADCAST_BANS.delete(keys, name);
        Runnable remember = () -> new IdleGroups(keys).deleted(name, barredUntilMillis);
        if (owner == 0 || keys.isAccountOverdrawn(owner)) {
            freeSpace(remember);
        } else {
            // A bar can last long. If it were free, a user could fill the store by creating and deleting groups.
            keys.runOnAccount(owner, remember);
        }
    }

    /// Returns a group, and creates it if it does not exist. A new group is ordered if the topic is
    /// ordered.
    ConsumerGroup groupOrNew(String name, Topic topic) {
        var existing = reader.group(name);
        if (existing != null) {
            return existing;
        }
        keys.useQuotaReserve();
        var created = ConsumerGroup.of(name, topic.type() == TopicType.ORDERED);
        new IdleGroups(keys).createOrUse(created);
        return created;
    }

    /// Returns the subscription of a group to a topic, and creates it if needed. A new subscription
    /// starts at the oldest message.
    ///
    /// @param generation the generation number for a new subscription
    StoredSubscription subscription(Topic topic, ConsumerGroup group, long generation) {
        var existing = reader.subscription(topic.name(), group.name());
        if (existing != null) {
            return existing;
        }
        keys.useQuotaReserve();
        requireSpaceForSubscription(keys, topic);
        var created = new StoredSubscription("", generation, Collections.nCopies(topic.queues(), 0L), 0);
        SUBSCRIPTIONS.put(keys, new SubscriptionKey(topic.name(), group.name()), created);
        return created;
    }

    static void requireSpaceForSubscription(Workspace keys, Topic topic) {
        if (keys.hasShares() && SUBSCRIPTIONS.where(topic.name()).isFull(keys, SUBSCRIPTIONS_MAX)) {
            throw Refusal.Kind.RESOURCE_EXHAUSTED.because(
                    "at most " + SUBSCRIPTIONS_MAX + " groups can subscribe to the topic " + topic.name()
                            + ", and your share of them is in use: delete unused groups");
        }
    }

    static void requireSpaceForGroup(Workspace keys) {
        if (keys.hasShares()
                && GROUPS.all().count(keys) >= GROUPS_MAX
                && GROUPS.all().ownRows(keys) >= GROUPS_MAX) {
            throw Refusal.Kind.RESOURCE_EXHAUSTED.because("your team or user has about " + GROUPS_MAX
                    + " consumer groups, which is the limit: delete unused groups");
        }
    }

    void unsubscribe(String topic, String group) {
        var subscription = reader.subscription(topic, group);
        if (subscription != null) {
            forgetDeliveries(topic, group, subscription);
        }
        WAITERS.where(topic, group).delete(keys, Integer.MAX_VALUE);
        SUBSCRIPTIONS.delete(keys, new SubscriptionKey(topic, group));
    }

    /// Discards the deliveries and retries of a subscription. Deliveries are bounded in number and
    /// are deleted now. The other rows are deleted later by a task, so the subscription must
    /// continue with a new generation.
    void forgetDeliveries(String topic, String group, StoredSubscription subscription) {
        DELIVERIES.where(topic, group).delete(keys, Integer.MAX_VALUE);
        new DueTask.PurgeGeneration(new Generation(topic, group, subscription.generation())).runAt(0, keys);
    }
}
