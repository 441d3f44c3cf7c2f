package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.entry.MessagingTables.DELIVERIES;
import static io.althing.feature.messaging.state.entry.MessagingTables.GROUP_CHECKS;
import static io.althing.feature.messaging.state.entry.MessagingTables.GROUP_USES;
import static io.althing.feature.messaging.state.entry.MessagingTables.MEMBERS;
import static io.althing.feature.messaging.state.entry.MessagingTables.SUBSCRIPTIONS;
import static io.althing.feature.messaging.state.entry.MessagingTables.WAITERS;

import io.althing.feature.messaging.state.entry.Delays;
import io.althing.feature.messaging.state.entry.MessagingTables;
import io.althing.feature.messaging.state.entry.MessagingTables.GroupUse;
import io.althing.feature.messaging.state.entry.StoredSubscription;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Removes the groups that consumers have created and no longer use, and the empty topics that
/// removed groups leave behind. A group that a user has saved is never removed.
///
/// A group is removed only after the retention of each of its topics has passed since its last use.
/// So the topics no longer have any message that the group has consumed, and a consumer that
/// returns receives no message twice. For the same reason, a group that a user deletes while it is
/// in use is *barred* for that long: no consumer of the native API can create it again.
final class IdleGroups {
    /// The precision of the time of last use. Updating that time only this often saves a write for
    /// most requests.
    private static final long PRECISION_MILLIS = 10_000;

    /// A group counts as in use for this long after its last request, because consumers pause between
    /// requests, and reconnect after failures.
    private static final long IN_USE_MILLIS = 60_000;

    private static final int EXAMINED_MAX = 20;

    private final Workspace keys;
    private final MessagingReader reader;

    IdleGroups(Workspace keys) {
        this.keys = keys;
        this.reader = new MessagingReader(keys);
    }

    /// Creates a group for a consumer. If the group exists, only records that it is in use.
    void createOrUse(ConsumerGroup group) {
        if (MessagingTables.GROUPS.contains(keys, group.name())) {
            markUsed(group.name());
        } else {
            TopicWriter.requireSpaceForGroup(keys);
            MessagingTables.GROUPS.put(keys, group.name(), group);
            track(group.name(), 0);
        }
    }

    private void track(String group, long barredUntilMillis) {
        GROUP_USES.put(
                keys, group, new GroupUse(keys.time().startMillis(), keys.time().startMillis(), barredUntilMillis));
    }

    /// Records a use of a group that its subscriptions do not show.
    void markUsed(String group) {
        if (GROUP_USES.get(keys, group) instanceof GroupUse use
                && keys.time().startMillis() - use.usedMillis() >= PRECISION_MILLIS) {
            GROUP_USES.put(
                    keys, group, new GroupUse(keys.time().startMillis(), use.checkedMillis(), use.barredUntilMillis()));
        }
    }

    /// Handles the deletion of a group by a user. Its dead letters stay for their retention, so
    /// their topic is removed later.
    ///
    /// @param barredUntilMillis the result of [#barEnd] before the deletion
    void deleted(String group, long barredUntilMillis) {
        if (barredUntilMillis == 0 && ownTopics(group).isEmpty()) {
            GROUP_USES.delete(keys, group);
        } else {
            track(group, barredUntilMillis);
        }
    }

    /// Returns until when a group must be barred if it is deleted now; 0 if it is not in use.
    long barEnd(String group) {
        if (keys.featureLevel() < FeatureLevel.THIRD) {
            return 0;
        }
        List<Topic> topics = existing(reader.topicsOf(group).stream());
        if (topics.stream().noneMatch(topic -> isInUse(topic.name(), group))) {
            return 0;
        }
        long retentionMillis =
                topics.stream().mapToLong(Topic::retentionMillis).max().orElseThrow();
        return Delays.end(keys, retentionMillis, MessagingOperation.RemoveIdleGroups.IDLE_MILLIS_MAX);
    }

    private boolean isInUse(String topic, String group) {
        return isConnected(topic, group)
                || reader.subscription(topic, group) instanceof StoredSubscription subscription
                        && subscription.usedMillis() != 0
                        && keys.timeMillis() - subscription.usedMillis() < IN_USE_MILLIS;
    }

    private boolean isConnected(String topic, String group) {
        return !WAITERS.where(topic, group).isEmpty(keys)
                || !DELIVERIES.where(topic, group).isEmpty(keys);
    }

    /// Refuses a consumer whose group was deleted.
    ///
    /// @param joinedRevision the revision that created the group which the consumer has joined; 0
    ///     for a new consumer, which is refused only while the group is barred
    void requireNotDeleted(String group, long joinedRevision) {
        long createRevision = reader.groupRevision(group);
        if (joinedRevision == 0 ? createRevision == 0 && isBarred(group) : createRevision != joinedRevision) {
            throw MessagingRefusal.groupDeleted(group);
        }
    }

    private boolean isBarred(String group) {
        return keys.featureLevel() >= FeatureLevel.THIRD
                && GROUP_USES.get(keys, group) instanceof GroupUse use
                && keys.timeMillis() < use.barredUntilMillis();
    }

    /// Returns the group's topics for dead letters and retries, as far as they exist.
    private List<Topic> ownTopics(String group) {
        return existing(Stream.of(ConsumerGroup.deadLetters(group), ConsumerGroup.retries(group)));
    }

    private List<Topic> existing(Stream<String> topics) {
        return topics.flatMap(name -> Stream.ofNullable(reader.topic(name))).toList();
    }

    /// Examines a bounded number of the groups that may have been idle for `idleMillis`.
    void remove(long idleMillis) {
        for (var check :
                GROUP_CHECKS.all().through(keys.timeMillis() - idleMillis).keys(keys, EXAMINED_MAX)) {
            String group = check.group();
            long usedMillis = lastUseMillis(group);
            long unusedMillis = keys.timeMillis() - usedMillis;
            if (unusedMillis < idleMillis) {
                checkAgain(group, usedMillis);
            } else if (isBarred(group) || mayHaveMessages(group, unusedMillis)) {
                checkAgain(group, keys.timeMillis());
            } else {
                remove(group);
            }
            if (keys.budget().isSpent()) {
                return;
            }
        }
    }

    /// Schedules the next examination for one idle period after `fromMillis`.
    private void checkAgain(String group, long fromMillis) {
        GroupUse use = Objects.requireNonNull(GROUP_USES.get(keys, group));
        GROUP_USES.put(keys, group, new GroupUse(use.usedMillis(), fromMillis, use.barredUntilMillis()));
    }

    /// Returns the latest time at which the group may have been used.
    private long lastUseMillis(String group) {
        if (!MEMBERS.where(group).isEmpty(keys)) {
            return keys.timeMillis();
        }
        long usedMillis = Objects.requireNonNull(GROUP_USES.get(keys, group)).usedMillis();
        for (String topic : reader.topicsOf(group)) {
            if (isConnected(topic, group)) {
                return keys.timeMillis();
            }
            if (reader.subscription(topic, group) instanceof StoredSubscription subscription) {
                usedMillis = Math.max(usedMillis, subscription.usedMillis());
            }
        }
        return usedMillis + PRECISION_MILLIS;
    }

    /// Returns whether the group has dead letters or retries, or whether one of its topics may
    /// still have messages from the time when the group was in use.
    private boolean mayHaveMessages(String group, long unusedMillis) {
        List<Topic> own = ownTopics(group);
        return own.stream()
                        .anyMatch(topic ->
                                !MessagingTables.BATCHES.where(topic.name()).isEmpty(keys))
                || Stream.concat(own.stream(), existing(reader.topicsOf(group).stream()).stream())
                        .anyMatch(topic -> topic.retentionMillis() > unusedMillis);
    }

    /// Removes a group. One of its own topics is kept if a user has changed the topic's settings,
    /// or if another group reads the topic.
    private void remove(String group) {
        if (reader.group(group) != null) {
            new TopicWriter(keys).deleteGroup(group);
        }
        for (Topic topic : ownTopics(group)) {
            if (topic.equals(Topic.of(topic.name(), TopicType.ANY))
                    && SUBSCRIPTIONS.where(topic.name()).isEmpty(keys)) {
                MessagingTables.QUEUES.where(topic.name()).delete(keys, Topic.QUEUES_MAX);
                MessagingTables.TOPICS.delete(keys, topic.name());
            }
        }
        GROUP_USES.delete(keys, group);
    }
}
