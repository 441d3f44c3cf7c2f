package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.entry.MessagingTables.BATCHES;
import static io.althing.feature.messaging.state.entry.MessagingTables.BLOCKED;
import static io.althing.feature.messaging.state.entry.MessagingTables.CHECKS;
import static io.althing.feature.messaging.state.entry.MessagingTables.DELIVERIES;
import static io.althing.feature.messaging.state.entry.MessagingTables.FAILURES;
import static io.althing.feature.messaging.state.entry.MessagingTables.GROUPS;
import static io.althing.feature.messaging.state.entry.MessagingTables.PREPARED;
import static io.althing.feature.messaging.state.entry.MessagingTables.QUEUES;
import static io.althing.feature.messaging.state.entry.MessagingTables.RETRIES;
import static io.althing.feature.messaging.state.entry.MessagingTables.SCHEDULED;
import static io.althing.feature.messaging.state.entry.MessagingTables.SUBSCRIPTIONS;
import static io.althing.feature.messaging.state.entry.MessagingTables.TIMERS;
import static io.althing.feature.messaging.state.entry.MessagingTables.TOPICS;
import static io.althing.feature.messaging.state.entry.MessagingTables.TOPICS_OF_GROUPS;
import static io.althing.feature.messaging.state.entry.MessagingTables.WAITERS;

import io.althing.feature.messaging.state.entry.FailedMessage;
import io.althing.feature.messaging.state.entry.MessagingTables;
import io.althing.feature.messaging.state.entry.MessagingTables.Batch;
import io.althing.feature.messaging.state.entry.MessagingTables.BatchKey;
import io.althing.feature.messaging.state.entry.MessagingTables.ConsumerKey;
import io.althing.feature.messaging.state.entry.MessagingTables.Generation;
import io.althing.feature.messaging.state.entry.MessagingTables.MessageKey;
import io.althing.feature.messaging.state.entry.MessagingTables.QueueKey;
import io.althing.feature.messaging.state.entry.MessagingTables.SubscriptionKey;
import io.althing.feature.messaging.state.entry.MessagingTables.TopicEntry;
import io.althing.feature.messaging.state.entry.PreparedEntry;
import io.althing.feature.messaging.state.entry.ProducerWindow;
import io.althing.feature.messaging.state.entry.QueueEnd;
import io.althing.feature.messaging.state.entry.StoredDelivery;
import io.althing.feature.messaging.state.entry.StoredSubscription;
import io.althing.feature.messaging.state.entry.TopicBacklog;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.feature.messaging.state.model.DueChecks;
import io.althing.feature.messaging.state.model.GroupState;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.feature.messaging.state.model.Position;
import io.althing.feature.messaging.state.model.PreparedMessage;
import io.althing.feature.messaging.state.model.QueueState;
import io.althing.feature.messaging.state.model.StoredMessage;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.platform.state.Page;
import io.althing.platform.state.Row;
import io.althing.platform.state.Slice;
import io.althing.platform.state.Timer;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads topics, groups and messages from one view of the state. Reading messages accesses the
/// disk, and so does reading other rows that were not used recently.
public final class MessagingReader {
    /// The maximum number of prepared messages that one call of [#dueChecks] examines.
    private static final int CHECKS_SCANNED_MAX = 1_000;

    final KeyspaceView keys;

    /// The batch that was read last. Requests often name many messages of one batch, which is then
    /// decoded only once.
    private @Nullable Row<BatchKey, Batch> lastBatch;

    /// @param keys the keyspace of the state machine [MessagingModule#NUMBER]
    public MessagingReader(KeyspaceView keys) {
        this.keys = keys;
    }

    public long revision() {
        return keys.revision();
    }

    /// Returns a topic, or null if it does not exist or was deleted.
    public @Nullable Topic topic(String name) {
        return topic(name, Long.MAX_VALUE);
    }

    /// Returns the topic that had this name at a revision. Returns null if that topic was deleted,
    /// even if another topic has the name now.
    @Nullable
    Topic topic(String name, long revision) {
        var row = TOPICS.row(keys, name);
        return row == null || row.createRevision() > revision || row.value().isDeleted()
                ? null
                : row.value().topic();
    }

    /// Returns a topic, and refuses the request if it does not exist.
    public Topic requireTopic(String name) {
        if (topic(name) instanceof Topic topic) {
            return topic;
        }
        throw MessagingRefusal.noSuchTopic(name);
    }

    /// Refuses the request if there is no such queue.
    public void requireQueue(String topic, int queue) {
        int queues = requireTopic(topic).queues();
        if (queue < 0 || queue >= queues) {
            throw MessagingRefusal.NO_SUCH_QUEUE.because("the topic " + topic + " has no such queue");
        }
    }

    /// Returns the revision that created a topic; 0 if there is none.
    public long createRevision(String topic) {
        var row = TOPICS.row(keys, topic);
        return row == null ? 0 : row.createRevision();
    }

    /// Returns a page of the topics, sorted by name and without deleted topics.
    ///
    /// @param token the token of the previous page; empty for the first page
    public Page<String, TopicEntry> topics(String token, int limit, Predicate<String> mayRead) {
        return TOPICS.all()
                .afterToken(keys, token)
                .page(
                        keys,
                        limit,
                        row -> mayRead.test(row.key()),
                        row -> !row.value().isDeleted());
    }

    /// Returns groups in the order of their names.
    public Page<String, ConsumerGroup> groups(String token, int limit, Predicate<String> mayRead) {
        return GROUPS.all().afterToken(keys, token).page(keys, limit, row -> mayRead.test(row.key()));
    }

    public @Nullable ConsumerGroup group(String name) {
        return GROUPS.get(keys, name);
    }

    /// Returns the revision that created a group; 0 if there is none.
    public long groupRevision(String name) {
        var row = GROUPS.row(keys, name);
        return row == null ? 0 : row.createRevision();
    }

    QueueEnd end(String topic, int queue) {
        return Objects.requireNonNullElse(QUEUES.get(keys, new QueueKey(topic, queue)), QueueEnd.EMPTY);
    }

    public List<QueueState> queues(Topic topic) {
        return IntStream.range(0, topic.queues())
                .mapToObj(queue -> queue(topic.name(), queue))
                .toList();
    }

    public QueueState queue(String topic, int queue) {
        var end = end(topic, queue);
        var oldest = batchesFrom(topic, queue, 0).first(keys);
        long firstOffset = oldest == null ? end.nextOffset() : oldest.key().firstOffset();
        return new QueueState(queue, firstOffset, end.nextOffset(), end.sizeBytes());
    }

    /// Returns the batches of a queue from an offset on. The first one can have earlier messages,
    /// too.
    static Slice<BatchKey, Batch> batchesFrom(String topic, int queue, long offset) {
        return BATCHES.where(topic, queue).from(topic, queue, offset);
    }

    /// Passes the messages of a queue, from an offset on, to a callback. Only the visited messages
    /// are decoded.
    ///
    /// @param each receives a message, and returns whether to continue
    /// @return true if the end of the queue was reached without the callback stopping
    boolean visit(String topic, int queue, long offset, Predicate<StoredMessage> each) {
        return batchesFrom(topic, queue, offset).scan(keys).allMatch(batch -> {
            for (long i = Math.max(offset, batch.key().firstOffset());
                    i <= batch.key().lastOffset();
                    i++) {
                if (!each.test(message(batch, new Position(queue, i)))) {
                    return false;
                }
            }
            return true;
        });
    }

    private static StoredMessage message(Row<BatchKey, Batch> batch, Position position) {
        int index = (int) (position.offset() - batch.key().firstOffset());
        return new StoredMessage(
                position, batch.key().millis(), batch.value().messages().get(index));
    }

    /// Returns the messages of a queue from an offset on. If that offset was deleted, starts at the
    /// next message that is kept.
    ///
    /// @param countMax the maximum number of messages; at least 1
    /// @param bytesMax the maximum size of all messages together. The first message is returned
    ///     even if it is larger
    public List<StoredMessage> messages(String topic, int queue, long offset, int countMax, int bytesMax) {
        var messages = new ArrayList<StoredMessage>();
        long[] bytes = {0};
        visit(topic, queue, offset, message -> {
            bytes[0] += message.message().sizeBytes();
            return (bytes[0] <= bytesMax || messages.isEmpty()) && messages.add(message) && messages.size() < countMax;
        });
        return messages;
    }

    /// Returns whether a queue has a message at this offset or a later one.
    public boolean hasMessages(String topic, int queue, long offset) {
        return !batchesFrom(topic, queue, offset).isEmpty(keys);
    }

    boolean hasMessage(MessageKey key) {
        return topic(key.topic()) != null
                && batchesFrom(key.topic(), key.queue(), key.offset()).keys(keys, 1).stream()
                        .anyMatch(batch -> batch.has(key.offset()));
    }

    public @Nullable FailedMessage failed(FailedMessage.Key key) {
        return FAILURES.get(keys, key);
    }

    /// Returns the messages that a group has passed but not settled, as a lazy stream.
    public Stream<Position> unsettled(String topic, String group) {
        return TopicBacklog.unsettled(
                keys, Objects.requireNonNull(SUBSCRIPTIONS.row(keys, new SubscriptionKey(topic, group))));
    }

    /// Returns the message at a position, or null if it was deleted.
    public @Nullable StoredMessage message(String topic, String group, Position position) {
        var batch = batch(topic, group, position);
        return batch == null ? null : message(batch, position);
    }

    /// Returns the batch that contains a message, or null if it was deleted.
    ///
    /// @param group the group whose dead-letter topic is read if the position is in
    ///     [Position#DEAD_LETTERS]
    @Nullable
    Row<BatchKey, Batch> batch(String topic, String group, Position position) {
        var batches = position.queue() == Position.DEAD_LETTERS
                ? batchesFrom(ConsumerGroup.deadLetters(group), 0, position.offset())
                : batchesFrom(topic, position.queue(), position.offset());
        var batch = batches.first(keys);
        if (batch == null || !batch.key().has(position.offset())) {
            return null;
        }
        if (lastBatch == null || !lastBatch.key().equals(batch.key())) {
            lastBatch = batch;
        }
        return lastBatch;
    }

    /// Returns the offset of the first message that was stored at or after the given time, or the
    /// end of the queue if there is none.
    public long offsetAt(String topic, int queue, long millis) {
        var state = queue(topic, queue);
        long low = state.firstOffset();
        long high = state.nextOffset();
        while (low < high) {
            long middle = low + (high - low) / 2;
            var found = batchesFrom(topic, queue, middle).first(keys);
            if (found != null && found.key().millis() < millis) {
                low = found.key().lastOffset() + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /// Returns a delivery with its unacknowledged messages, or null if the delivery does not exist.
    ///
    /// @param id the id of the delivery; see [MessagingResponse.Taken#waiting]
    public @Nullable Delivery delivery(String topic, String group, long id) {
        var stored = DELIVERIES.get(keys, new ConsumerKey(topic, group, id));
        if (stored == null) {
            return null;
        }
        var messages = new ArrayList<Delivery.Received>();
        Row<BatchKey, Batch> batch = null;
        for (StoredDelivery.Entry entry : stored.entries()) {
            Position position = entry.position();
            // Load a batch only when needed: most messages are in the same batch as the previous message.
            if (batch == null
                    || !batch.key().has(position.offset())
                    || messages.getLast().message().position().queue() != position.queue()) {
                batch = batch(topic, group, position);
            }
            if (batch != null) {
                messages.add(new Delivery.Received(message(batch, position), entry.attempt()));
            }
        }
        return new Delivery(id, stored.expiresMillis(), messages, stored.earlierIsolation() != null);
    }

    /// Returns the ids of a request's deliveries that have not reached its consumer, in order.
    /// These are the deliveries that the given operation would give back.
    public List<Long> deliveryIds(MessagingOperation.StopWaiting request) {
        if (request.received() > request.moreDeliveries()) {
            return List.of();
        }
        return DELIVERIES
                .where(request.topic(), request.group())
                .from(request.topic(), request.group(), request.id() + request.received())
                .through(request.topic(), request.group(), request.id() + request.moreDeliveries())
                .keys(keys, request.moreDeliveries() + 1)
                .stream()
                .map(ConsumerKey::id)
                .toList();
    }

    /// Returns the revision in which a delivery was created, or 0 if it does not exist.
    public long deliveredAt(String topic, String group, long id) {
        var row = DELIVERIES.row(keys, new ConsumerKey(topic, group, id));
        return row == null ? 0 : row.createRevision();
    }

    /// Returns the key to watch for a waiting request. The key changes when the request gets a
    /// delivery or its lease ends.
    public static KeyRange changesOfWaiting(String topic, String group, long id) {
        return KeyRange.single(WAITERS.bytesOf(new ConsumerKey(topic, group, id)));
    }

    /// Returns whether a consumer waits for this delivery.
    public boolean isWaiting(String topic, String group, long id) {
        return WAITERS.contains(keys, new ConsumerKey(topic, group, id));
    }

    /// Returns the keys that change when a queue gets messages.
    public static KeyRange changesOfQueue(String topic, int queue) {
        return BATCHES.where(topic, queue).range();
    }

    @Nullable
    StoredSubscription subscription(String topic, String group) {
        return SUBSCRIPTIONS.get(keys, new SubscriptionKey(topic, group));
    }

    /// Returns the backlog of a group in a topic, or null if the group has never read the topic.
    /// This is cheap.
    public @Nullable GroupState state(String topic, String group) {
        var subscription = subscription(topic, group);
        if (subscription == null) {
            return null;
        }
        long waiting = 0;
        for (int queue = 0; queue < subscription.next().size(); queue++) {
            var end = end(topic, queue);
            waiting += Math.max(
                    0,
                    end.nextOffset()
                            - Math.max(end.firstOffset(), subscription.next().get(queue)));
        }
        var generation = new Generation(topic, group, subscription.generation());
        return new GroupState(
                topic,
                group,
                waiting,
                DELIVERIES.where(topic, group).count(keys),
                RETRIES.where(generation).count(keys),
                BLOCKED.where(generation).count(keys),
                WAITERS.where(topic, group).count(keys)
                        + new OffsetReader(this).memberIds(group).size(),
                subscription.filter());
    }

    /// Returns the time at which the oldest message that a group has never received was stored, or
    /// 0 if there is no such message.
    public long oldestWaitingMillis(String topic, String group) {
        var offsets = offsets(topic, group);
        return IntStream.range(0, offsets.size())
                .mapToObj(queue -> batchesFrom(topic, queue, offsets.get(queue)).keys(keys, 1))
                .flatMap(List::stream)
                .mapToLong(BatchKey::millis)
                .min()
                .orElse(0);
    }

    /// Returns the next offset of a group in each queue, or an empty list if the group has never
    /// read the topic.
    public List<Long> offsets(String topic, String group) {
        var subscription = subscription(topic, group);
        return subscription == null ? List.of() : subscription.offsets();
    }

    /// Returns the groups that have read a topic.
    public List<String> groupsOf(String topic) {
        return SUBSCRIPTIONS
                .where(topic)
                .scan(keys)
                .map(row -> row.key().group())
                .toList();
    }

    /// Returns the topics that a group has read.
    public List<String> topicsOf(String group) {
        return TOPICS_OF_GROUPS
                .where(group)
                .scan(keys)
                .map(row -> row.key().topic())
                .toList();
    }

    /// Returns the number of a group's dead letters, which are the messages that its consumers
    /// could not process.
    public int deadLetters(String group) {
        return BATCHES.where(ConsumerGroup.deadLetters(group)).count(keys);
    }

    /// Returns the prepared messages whose senders are due to be asked, earliest first. One call
    /// examines a limited number of messages.
    ///
    /// @param canAsk tests whether a producer can be asked about a message now. Skipped messages
    ///     stay due, so use the token to continue after them
    /// @param token the [DueChecks#nextToken] of the previous call; empty to start at the beginning
    public DueChecks dueChecks(long nowMillis, Predicate<PreparedMessage> canAsk, String token, int limit) {
        var due = new ArrayList<PreparedMessage>();
        var page = CHECKS.all().through(nowMillis).afterToken(keys, token).page(keys, CHECKS_SCANNED_MAX, _ -> true);
        for (var row : page.rows()) {
            String id = row.key().transaction();
            var open = (PreparedEntry.Open) Objects.requireNonNull(PREPARED.get(keys, id));
            var prepared = new PreparedMessage(
                    id, open.topic(), open.message(), open.checks(), open.checkMillis(), open.sender());
            if (canAsk.test(prepared) && due.add(prepared) && due.size() == limit) {
                return new DueChecks(due, Page.tokenAfter(row));
            }
        }
        return new DueChecks(due, page.token());
    }

    /// Returns when the next sender has to be asked; [Long#MAX_VALUE] if never.
    public long nextCheckMillis() {
        return Timer.nextMillis(CHECKS, keys);
    }

    /// Returns the next time at which [MessagingOperation.RunDue] has work, or [Long#MAX_VALUE] if
    /// there is none. This is cheap.
    public long nextDueMillis() {
        long firstMillis = Timer.nextMillis(SCHEDULED, keys);
        long delayMillis = firstMillis < 0 ? firstMillis - MessagingTables.ScheduledKey.DELAYS : Long.MAX_VALUE;
        long dateMillis = firstMillis < 0 ? Timer.nextMillis(SCHEDULED.all().from(0L), keys) : firstMillis;
        return Math.min(
                Timer.nextMillis(TIMERS, keys),
                Math.min(delayMillis, keys.time().expectedAt(dateMillis)));
    }

    /// Returns when [MessagingOperation.RemoveIdleGroups] has work, or [Long#MAX_VALUE] for never.
    public long nextIdleCheckMillis(long idleMillis) {
        var first = MessagingTables.GROUP_CHECKS.all().first(keys);
        return first == null ? Long.MAX_VALUE : first.key().checkedMillis() + idleMillis;
    }

    /// Returns the keys that change when [#nextDueMillis] or [#nextIdleCheckMillis] does, except
    /// for the timers of tasks.
    public static List<KeyRange> changesOfDue() {
        return List.of(
                SCHEDULED.all().range(), MessagingTables.GROUP_CHECKS.all().range());
    }

    /// Returns whether feature level 1 would drop a producer's messages with this number.
    public boolean isInWindow(String producer, long sequence) {
        return MessagingTables.PRODUCERS.get(keys, producer) instanceof ProducerWindow window
                && window.contains(sequence);
    }

    /// Returns the number of delayed messages that are waiting for their delivery time.
    public int scheduled() {
        return SCHEDULED.all().count(keys);
    }
}
