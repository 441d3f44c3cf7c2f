package io.althing.feature.messaging.state;

import io.althing.feature.messaging.state.entry.MessagingKeys;
import io.althing.feature.messaging.state.entry.QueueEnd;
import io.althing.feature.messaging.state.entry.RecordCodec;
import io.althing.feature.messaging.state.entry.RecordCodec.TopicEntry;
import io.althing.feature.messaging.state.entry.StoredDelivery;
import io.althing.feature.messaging.state.entry.Subscription;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.feature.messaging.state.model.GroupState;
import io.althing.feature.messaging.state.model.Position;
import io.althing.feature.messaging.state.model.QueueState;
import io.althing.feature.messaging.state.model.StoredMessage;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Reads topics, groups and messages of one state. Messages are read from the disk, all else too if
/// it was not used lately.
public final class MessagingReader {
    private final KeyspaceView keys;

    /// @param keys of [MessagingModule#NUMBER]
    public MessagingReader(KeyspaceView keys) {
        this.keys = keys;
    }

    /// The key that callers need permission for: write to send, read to consume.
    public static Bytes permissionOfTopic(String topic) {
        return Bytes.utf8("topic/" + topic);
    }

    /// The key that callers need write permission for to consume as a group.
    public static Bytes permissionOfGroup(String group) {
        return Bytes.utf8("consumer-group/" + group);
    }

    /// The key that callers need write permission for to create, change and delete a topic.
    public static Bytes permissionOfSettings(String topic) {
        return Bytes.utf8("topic-settings/" + topic);
    }

    public long revision() {
        return keys.revision();
    }

    /// Returns null if there is none, or if it was deleted.
    public @Nullable Topic topic(String name) {
        return topic(name, Long.MAX_VALUE);
    }

    /// Returns null if the topic that had this name at a revision was deleted.
    @Nullable
    Topic topic(String name, long revision) {
        var pair = keys.get(MessagingKeys.named(MessagingKeys.TOPIC, name));
        if (pair == null || pair.createRevision() > revision) {
            return null;
        }
        var entry = RecordCodec.topic(pair);
        return entry.isDeleted() ? null : entry.topic();
    }

    /// Returns the revision that created a topic; 0 if there is none.
    public long createRevision(String topic) {
        var pair = keys.get(MessagingKeys.named(MessagingKeys.TOPIC, topic));
        return pair == null ? 0 : pair.createRevision();
    }

    @Nullable
    TopicEntry topicEntry(String name) {
        var pair = keys.get(MessagingKeys.named(MessagingKeys.TOPIC, name));
        return pair == null ? null : RecordCodec.topic(pair);
    }

    /// In the order of their names.
    ///
    /// @param after the last name of the page before; empty for the first page
    public List<Topic> topics(String after, int limit) {
        var topics = new ArrayList<Topic>();
        String last = after;
        // Topics that are being deleted must not shorten the page: a short one ends the list.
        while (topics.size() < limit) {
            var page = page(MessagingKeys.TOPIC, last, limit - topics.size());
            if (page.isEmpty()) {
                break;
            }
            for (KeyValue pair : page) {
                var entry = RecordCodec.topic(pair);
                last = entry.topic().name();
                if (!entry.isDeleted()) {
                    topics.add(entry.topic());
                }
            }
        }
        return topics;
    }

    /// In the order of their names.
    public List<ConsumerGroup> groups(String after, int limit) {
        return page(MessagingKeys.GROUP, after, limit).stream()
                .map(RecordCodec::group)
                .toList();
    }

    private List<KeyValue> page(char kind, String after, int limit) {
        var all = MessagingKeys.all(kind);
        var from = after.isEmpty()
                ? all.from()
                : KeyRange.single(MessagingKeys.named(kind, after)).to();
        return keys.range(new KeyRange(Objects.requireNonNull(from), all.to()), limit);
    }

    public @Nullable ConsumerGroup group(String name) {
        var pair = keys.get(MessagingKeys.named(MessagingKeys.GROUP, name));
        return pair == null ? null : RecordCodec.group(pair);
    }

    QueueEnd end(String topic, int queue) {
        var pair = keys.get(MessagingKeys.queue(topic, queue));
        return pair == null ? QueueEnd.EMPTY : RecordCodec.queueEnd(pair);
    }

    public List<QueueState> queues(Topic topic) {
        return IntStream.range(0, topic.queues())
                .mapToObj(queue -> {
                    var end = end(topic.name(), queue);
                    return new QueueState(queue, firstOffset(topic.name(), queue), end.nextOffset(), end.sizeBytes());
                })
                .toList();
    }

    private long firstOffset(String topic, int queue) {
        var first = keys.range(MessagingKeys.messagesFrom(topic, queue, 0), 1);
        if (first.isEmpty()) {
            return end(topic, queue).nextOffset();
        }
        var offset = new long[1];
        RecordCodec.messages(queue, first.getFirst(), 0, message -> {
            offset[0] = message.position().offset();
            return false;
        });
        return offset[0];
    }

    /// Returns messages from an offset on, or from the oldest one that is kept after it.
    ///
    /// @param bytesMax of all of them; the first one can have more
    public List<StoredMessage> messages(String topic, int queue, long offset, int countMax, int bytesMax) {
        var messages = new ArrayList<StoredMessage>();
        var left = new int[] {bytesMax};
        long next = offset;
        while (messages.size() < countMax) {
            var pair = keys.range(MessagingKeys.messagesFrom(topic, queue, next), 1);
            if (pair.isEmpty()) {
                break;
            }
            boolean isMoreWanted = RecordCodec.messages(queue, pair.getFirst(), next, message -> {
                left[0] -= message.message().sizeBytes();
                if (messages.size() == countMax || left[0] < 0 && !messages.isEmpty()) {
                    return false;
                }
                return messages.add(message);
            });
            if (!isMoreWanted) {
                break;
            }
            next = MessagingKeys.messages(pair.getFirst().key()).lastOffset() + 1;
        }
        return messages;
    }

    /// Returns null if it was deleted.
    ///
    /// @param group reads the topic of dead letters of this group if the position is there
    public @Nullable StoredMessage message(String topic, String group, Position position) {
        boolean isDeadLetter = position.queue() == Position.DEAD_LETTERS;
        var found = isDeadLetter
                ? messages(ConsumerGroup.deadLetters(group), 0, position.offset(), 1, 1)
                : messages(topic, position.queue(), position.offset(), 1, 1);
        if (found.isEmpty() || found.getFirst().position().offset() != position.offset()) {
            return null;
        }
        return new StoredMessage(
                position, found.getFirst().storedMillis(), found.getFirst().message());
    }

    /// Returns the offset of the first message that is not older than this.
    public long offsetAt(String topic, int queue, long millis) {
        long low = firstOffset(topic, queue);
        long high = end(topic, queue).nextOffset();
        while (low < high) {
            long middle = low + (high - low) / 2;
            var pair = keys.rangeWithoutValues(MessagingKeys.messagesFrom(topic, queue, middle), 1);
            var found = pair.isEmpty()
                    ? null
                    : MessagingKeys.messages(pair.getFirst().key());
            if (found != null && found.millis() < millis) {
                low = found.lastOffset() + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    @Nullable
    StoredDelivery storedDelivery(String topic, String group, long id) {
        var pair = keys.get(MessagingKeys.numbered(MessagingKeys.DELIVERY, topic, group, id));
        return pair == null ? null : RecordCodec.delivery(pair);
    }

    /// Returns the messages of a delivery that are not acknowledged yet; null if there are none.
    ///
    /// @param id see [MessagingResponse.Taken#waiting]
    public @Nullable Delivery delivery(String topic, String group, long id) {
        var stored = storedDelivery(topic, group, id);
        return stored == null ? null : delivery(topic, group, stored);
    }

    private Delivery delivery(String topic, String group, StoredDelivery stored) {
        var messages = new ArrayList<Delivery.Received>();
        for (StoredDelivery.Entry entry : stored.entries()) {
            var message = message(topic, group, entry.position());
            if (message != null) {
                messages.add(new Delivery.Received(message, entry.attempt()));
            }
        }
        return new Delivery(stored.id(), stored.expiresMillis(), messages);
    }

    /// Returns the revision in which a consumer got its messages; 0 if it has none.
    public long deliveredAt(String topic, String group, long id) {
        var pair = keys.get(MessagingKeys.numbered(MessagingKeys.DELIVERY, topic, group, id));
        return pair == null ? 0 : pair.createRevision();
    }

    /// The key that changes when a consumer does not wait any more: it has got its delivery, or its lease has
    /// ended.
    public static KeyRange changesOfWaiting(String topic, String group, long id) {
        return KeyRange.single(MessagingKeys.numbered(MessagingKeys.WAITER, topic, group, id));
    }

    /// Whether a consumer waits for this delivery.
    public boolean isWaiting(String topic, String group, long id) {
        return keys.get(MessagingKeys.numbered(MessagingKeys.WAITER, topic, group, id)) != null;
    }

    /// The keys that change when a topic gets messages.
    public static KeyRange changesOfTopic(String topic) {
        return MessagingKeys.allOf(MessagingKeys.MESSAGES, topic);
    }

    @Nullable
    Subscription subscription(String topic, String group) {
        var pair = keys.get(MessagingKeys.named(MessagingKeys.SUBSCRIPTION, topic, group));
        return pair == null ? null : RecordCodec.subscription(pair);
    }

    /// What a group has left of a topic; null if it never read it. Costs little.
    public @Nullable GroupState state(String topic, String group) {
        var subscription = subscription(topic, group);
        if (subscription == null) {
            return null;
        }
        long waiting = 0;
        for (int queue = 0; queue < subscription.next.length; queue++) {
            var end = end(topic, queue);
            waiting += Math.max(0, end.nextOffset() - Math.max(end.firstOffset(), subscription.next[queue]));
        }
        String generation = MessagingKeys.generation(group, subscription.generation);
        return new GroupState(
                topic,
                group,
                waiting,
                keys.count(MessagingKeys.allOf(MessagingKeys.DELIVERY, topic, group)),
                keys.count(MessagingKeys.allOf(MessagingKeys.RETRY, topic, generation)),
                keys.count(MessagingKeys.allOf(MessagingKeys.BLOCKED, topic, generation)),
                keys.count(MessagingKeys.allOf(MessagingKeys.WAITER, topic, group)),
                subscription.filter);
    }

    /// When the oldest message was stored that was never delivered to a group; 0 if there is none.
    public long oldestWaitingMillis(String topic, String group) {
        var offsets = offsets(topic, group);
        return IntStream.range(0, offsets.size())
                .mapToObj(queue ->
                        keys.rangeWithoutValues(MessagingKeys.messagesFrom(topic, queue, offsets.get(queue)), 1))
                .flatMap(List::stream)
                .mapToLong(pair -> MessagingKeys.messages(pair.key()).millis())
                .min()
                .orElse(0);
    }

    /// Where a group continues: the next offset of each queue; empty if it never read the topic.
    public List<Long> offsets(String topic, String group) {
        var subscription = subscription(topic, group);
        return subscription == null
                ? List.of()
                : Arrays.stream(subscription.next).boxed().toList();
    }

    /// The groups that have read a topic.
    public List<String> groupsOf(String topic) {
        return keys
                .rangeWithoutValues(MessagingKeys.allOf(MessagingKeys.SUBSCRIPTION, topic), Integer.MAX_VALUE)
                .stream()
                .map(pair -> MessagingKeys.second(pair.key()))
                .toList();
    }

    /// The topics that a group has read.
    public List<String> topicsOf(String group) {
        return keys
                .rangeWithoutValues(MessagingKeys.allOf(MessagingKeys.TOPIC_OF_GROUP, group), Integer.MAX_VALUE)
                .stream()
                .map(pair -> MessagingKeys.second(pair.key()))
                .toList();
    }

    /// How many messages no consumer of a group could process.
    public int deadLetters(String group) {
        return keys.count(MessagingKeys.allOf(MessagingKeys.MESSAGES, ConsumerGroup.deadLetters(group)));
    }

    /// Whether this request of a producer was applied, so that a repetition adds no messages.
    public boolean isRepeated(MessagingOperation.Publish publish) {
        var pair = publish.producer().isEmpty()
                ? null
                : keys.get(MessagingKeys.named(MessagingKeys.PRODUCER, publish.producer()));
        return pair != null && RecordCodec.producer(pair).contains(publish.sequence());
    }

    public PreparedReader prepared() {
        return new PreparedReader(keys);
    }

    /// When [MessagingOperation.RunDue] has something to do; [Long#MAX_VALUE] if never. Costs little.
    public long nextDueMillis() {
        return Math.min(firstMillis(keys, MessagingKeys.TIMER), firstMillis(keys, MessagingKeys.SCHEDULED));
    }

    /// Returns the time of the first key of a kind; [Long#MAX_VALUE] if there is none.
    static long firstMillis(KeyspaceView keys, char kind) {
        var first = keys.rangeWithoutValues(MessagingKeys.all(kind), 1);
        return first.isEmpty()
                ? Long.MAX_VALUE
                : MessagingKeys.millis(first.getFirst().key());
    }

    /// The keys that change when [#nextDueMillis] does.
    public static KeyRange changesOfDue() {
        return new KeyRange(
                MessagingKeys.all(MessagingKeys.TIMER).from(),
                MessagingKeys.all(MessagingKeys.SCHEDULED).to());
    }

    /// How many messages wait for their time.
    public int scheduled() {
        return keys.count(MessagingKeys.all(MessagingKeys.SCHEDULED));
    }
}
