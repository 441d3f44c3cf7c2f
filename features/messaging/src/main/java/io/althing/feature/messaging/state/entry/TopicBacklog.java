package io.althing.feature.messaging.state.entry;

import static io.althing.feature.messaging.state.entry.MessagingTables.BATCHES;
import static io.althing.feature.messaging.state.entry.MessagingTables.BLOCKED;
import static io.althing.feature.messaging.state.entry.MessagingTables.DELIVERIES;
import static io.althing.feature.messaging.state.entry.MessagingTables.QUEUES;
import static io.althing.feature.messaging.state.entry.MessagingTables.RETRIES;
import static io.althing.feature.messaging.state.entry.MessagingTables.SUBSCRIPTIONS;

import io.althing.feature.messaging.state.entry.MessagingTables.BatchKey;
import io.althing.feature.messaging.state.entry.MessagingTables.Generation;
import io.althing.feature.messaging.state.entry.MessagingTables.SubscriptionKey;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.MessagingNames;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.feature.messaging.state.model.Position;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.platform.state.Row;
import io.althing.store.auth.UserPermissions;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.KeyRange;
import io.althing.store.data.Limit;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides which messages the default size of a topic must not delete. If the topic's owner has
/// chosen a size, that size deletes any message. An instance serves one pass over the topic.
///
/// A message is kept until each *protected* group has settled it, and publishers are refused
/// meanwhile. So a group is protected only if its user may hold up the publishers: the permission
/// to read the topic is not enough.
public final class TopicBacklog {
    @Limit(
            of = "unacknowledged messages of all protected groups in a topic that has reached its default size",
            per = Limit.Per.OWNER,
            beyond = "publishers can be refused")
    private static final int EXAMINED_MAX = 100_000;

    private static final int STEPS_PER_USER = 10;

    private final Workspace keys;
    private final Topic topic;
    private int examined;
    private @Nullable Set<Long> protectedAccounts;
    private @Nullable List<SubscriptionKey> candidates;

    public TopicBacklog(Workspace keys, Topic topic) {
        this.keys = keys;
        this.topic = topic;
    }

    private boolean isKept() {
        return keys.featureLevel() >= FeatureLevel.SECOND && topic.retentionBytes() == Topic.RETENTION_BYTES_DEFAULT;
    }

    /// Refuses new messages while a queue is too large, and its oldest messages are still needed.
    public void requireSpace() {
        if (!isKept()) {
            return;
        }
        for (var queue : QUEUES.where(topic.name()).rows(keys, Topic.QUEUES_MAX)) {
            if (queue.value().sizeBytes() > topic.queueBytesMax()) {
                var oldest = BATCHES.where(topic.name(), queue.key().queue())
                        .keys(keys, 1)
                        .getFirst();
                if (neededBy(oldest) instanceof String who) {
                    throw MessagingRefusal.TOPIC_FULL.because("the topic is full: " + who + " has not acknowledged the"
                            + " oldest messages of " + topic.name() + ". Let it catch up or delete it, or let the topic"
                            + " delete such messages by choosing a size with ctl topic retention");
                }
            }
        }
    }

    /// Returns who still needs a batch; null if the size of the topic may delete it.
    public @Nullable String neededBy(BatchKey batch) {
        if (!isKept()) {
            return null;
        }
        if (ConsumerGroup.isDeadLetters(topic.name())) {
            return "an operator";
        }
        return candidates().stream()
                .map(key -> Objects.requireNonNull(SUBSCRIPTIONS.row(keys, key)))
                .filter(row -> needs(row, batch))
                .map(row -> "the group " + row.key().group())
                .findFirst()
                .orElse(null);
    }

    /// Returns the subscriptions that are protected, or were so earlier. A pass reads the others
    /// only once, because any reader can create them, and the publisher's budget pays for that.
    private List<SubscriptionKey> candidates() {
        if (candidates == null) {
            candidates = SUBSCRIPTIONS
                    .where(topic.name())
                    .scan(keys)
                    .filter(row -> !row.value().settledBelow().isEmpty() || isProtected(row.key()))
                    .map(Row::key)
                    .toList();
        }
        return candidates;
    }

    private boolean needs(Row<SubscriptionKey, StoredSubscription> row, BatchKey batch) {
        StoredSubscription subscription = row.value();
        long next = subscription.next().get(batch.queue());
        if (next == StoredSubscription.NO_OFFSET
                || subscription.hasSettled(batch.queue(), batch.lastOffset())
                || !isProtected(row.key())) {
            return false;
        }
        if (next <= batch.lastOffset()) {
            return true;
        }
        List<Position> open =
                unsettled(keys, row).limit(EXAMINED_MAX - examined + 1L).toList();
        if (examined + open.size() > EXAMINED_MAX) {
            return true;
        }
        examined += open.size();
        // Storing the result saves this search until the topic has deleted all that is settled now.
        var updated = subscription.withSettledBelow(subscription.rewoundTo(open.stream()));
        keys.runOnAccount(0, () -> SUBSCRIPTIONS.put(keys, row.key(), updated));
        return !updated.hasSettled(batch.queue(), batch.lastOffset());
    }

    /// Returns the messages that a group has passed, but not settled: they are delivered, or wait
    /// for a retry or behind their order key. The stream is lazy.
    public static Stream<Position> unsettled(KeyspaceView keys, Row<SubscriptionKey, StoredSubscription> row) {
        SubscriptionKey key = row.key();
        var generation = new Generation(key.topic(), key.group(), row.value().generation());
        Stream<Position> delivered = DELIVERIES
                .where(key.topic(), key.group())
                .scan(keys)
                .flatMap(each -> each.value().entries().stream())
                .map(StoredDelivery.Entry::position);
        Stream<Position> retried =
                RETRIES.where(generation).scan(keys).map(each -> each.key().position());
        Stream<Position> blocked =
                BLOCKED.where(generation).scan(keys).map(each -> each.key().position());
        return Stream.concat(delivered, Stream.concat(retried, blocked));
    }

    /// The user of a group is the one who is charged for its subscription. No user is charged if
    /// only root has used it.
    private boolean isProtected(SubscriptionKey key) {
        long account = keys.auth().isEnabled() ? keys.accountOf(SUBSCRIPTIONS.bytesOf(key)) : 0;
        return account == 0
                || topic.name().equals(ConsumerGroup.retries(key.group()))
                || protectedAccounts().contains(account);
    }

    private Set<Long> protectedAccounts() {
        if (protectedAccounts == null) {
            var auth = keys.auth();
            keys.budget().step((long) STEPS_PER_USER * auth.users().size());
            List<KeyRange> sufficient = Stream.of(
                            MessagingNames.permissionOfTopic(topic.name()),
                            MessagingNames.permissionOfSettings(topic.name()),
                            MessagingNames.permissionOfSettings(topic.name() + "/backlog"))
                    .map(KeyRange::single)
                    .toList();
            protectedAccounts = auth.users().keySet().stream()
                    .map(auth::permissions)
                    .filter(user -> sufficient.stream().anyMatch(user::isGrantedWrite))
                    .map(UserPermissions::account)
                    .collect(Collectors.toCollection(TreeSet::new));
        }
        return protectedAccounts;
    }
}
