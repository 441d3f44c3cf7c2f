package io.althing.feature.messaging.state;

import static io.althing.feature.messaging.state.entry.MessagingTables.SCHEDULED;
import static io.althing.feature.messaging.state.entry.MessagingTables.WAITERS;

import io.althing.feature.messaging.state.MessagingOperation.OfSubscription;
import io.althing.feature.messaging.state.MessagingOperation.Publish;
import io.althing.feature.messaging.state.MessagingOperation.ReplayDeadLetters;
import io.althing.feature.messaging.state.MessagingOperation.Take;
import io.althing.feature.messaging.state.MessagingResponse.Acknowledged;
import io.althing.feature.messaging.state.MessagingResponse.Completed;
import io.althing.feature.messaging.state.MessagingResponse.Extended;
import io.althing.feature.messaging.state.MessagingResponse.Published;
import io.althing.feature.messaging.state.MessagingResponse.Replayed;
import io.althing.feature.messaging.state.MessagingResponse.Result;
import io.althing.feature.messaging.state.MessagingResponse.Saved;
import io.althing.feature.messaging.state.MessagingResponse.Taken;
import io.althing.feature.messaging.state.entry.Demand;
import io.althing.feature.messaging.state.entry.DueTask;
import io.althing.feature.messaging.state.entry.MessagingTables.ScheduledKey;
import io.althing.feature.messaging.state.entry.MessagingTables.ScheduledMessage;
import io.althing.feature.messaging.state.entry.PreparedEntry;
import io.althing.feature.messaging.state.entry.StoredSubscription;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.feature.messaging.state.model.Position;
import io.althing.feature.messaging.state.model.StoredMessage;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.platform.state.Refusal;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Executes the operations of one request.
final class MessagingWriter {
    /// How many unique numbers, such as delivery ids, one request may allocate. A number is the
    /// revision times this value plus a counter, so more would collide with the next request.
    static final int NUMBERS_MAX = 1 << 12;

    /// A request that finds more messages than this does not wait for further ones. They arrive so
    /// fast that one large delivery for each request is cheaper than many small deliveries.
    private static final int SMALL_BACKLOG = 4;

    private final Workspace keys;
    private final MessagingReader reader;
    private final TopicWriter topics;
    private final QueueWriter queues;
    private final PreparedWriter prepared;
    private final GroupFilters filters;
    private int numbers;

    MessagingWriter(Workspace keys) {
        this.keys = keys;
        this.reader = new MessagingReader(keys);
        this.topics = new TopicWriter(keys);
        this.queues = new QueueWriter(keys);
        this.prepared = new PreparedWriter(keys);
        this.filters = new GroupFilters(keys);
    }

    Result execute(MessagingOperation operation) {
        switch (operation) {
            case Publish publish -> {
                return publish.account() == 0
                        ? publish(publish)
                        : keys.onAccount(publish.account(), () -> publish(publish));
            }
            case OfSubscription ofSubscription -> {
                return execute(ofSubscription);
            }
            case OffsetOperation byOffset -> {
                return offsetWriter().execute(byOffset);
            }
            case MessagingOperation.SaveTopic(var topic, var isNew) -> {
                return new Saved(topics.save(topic, isNew));
            }
            case MessagingOperation.DeleteTopic(var topic) -> topics.delete(topic);
            case MessagingOperation.SaveGroup(var group, var isNew) -> {
                return new Saved(topics.save(group, isNew));
            }
            case MessagingOperation.DeleteGroup(var group) -> topics.deleteGroup(group);
            case MessagingOperation.Prepare prepare -> {
                var topic = reader.requireTopic(prepare.topic());
                check(topic, TopicType.TRANSACTIONAL);
                checkQueue(topic, prepare.queue());
                topics.checkQuota(topic, List.of(prepare.message()));
                prepared.prepare(prepare);
            }
            case MessagingOperation.EndPrepared(var id, var isCommit) -> {
                if (prepared.end(id, isCommit) instanceof PreparedEntry.Open committed) {
                    send(reader.requireTopic(committed.topic()), committed.queue(), List.of(committed.message()));
                }
            }
            case MessagingOperation.TakeCheck(var id, var checks) -> prepared.takeCheck(id, checks);
            case MessagingOperation.CancelScheduled(var dueMillis, var scheduled) -> {
                var key = new ScheduledKey(dueMillis, scheduled);
                if (!SCHEDULED.contains(keys, key)) {
                    throw MessagingRefusal.NOT_SCHEDULED.because(
                            "the delayed message was already delivered or cancelled: " + scheduled);
                }
                SCHEDULED.delete(keys, key);
            }
            case MessagingOperation.DiscardDeadLetters discard -> {
                return new MessagingResponse.Discarded(new FailureWriter(keys, discard.group()).discard(discard));
            }
            case MessagingOperation.UseGroup(var group) -> new IdleGroups(keys).createOrUse(group);
            case MessagingOperation.RemoveIdleGroups(var idleMillis) -> new IdleGroups(keys).remove(idleMillis);
            case MessagingOperation.RunDue _ -> new DueMessages(keys, this).run();
        }
        return new Completed();
    }

    private OffsetWriter offsetWriter() {
        return new OffsetWriter(keys, this);
    }

    long number() {
        if (numbers == NUMBERS_MAX) {
            throw new IllegalStateException("a request has too many operations");
        }
        return keys.nextRevision() * NUMBERS_MAX + numbers++;
    }

    private void check(Topic topic, TopicType type) {
        if (ConsumerGroup.isDeadLetters(topic.name()) && keys.featureLevel() < FeatureLevel.THIRD) {
            throw MessagingRefusal.WRONG_TYPE.because("sending dead letters needs feature level 3: finish the upgrade");
        }
        if (!topic.accepts(type)) {
            throw MessagingRefusal.WRONG_TYPE.because(
                    "the topic " + topic.name() + " does not accept messages of this type: see ctl topic list."
                            + " A fifo topic needs an order key, and a delay topic a time");
        }
    }

    private void checkQueue(Topic topic, @Nullable Integer queue) {
        if (queue != null) {
            reader.requireQueue(topic.name(), queue);
        }
    }

    private static TopicType type(Publish publish, Message message) {
        return publish.deliverAtMillis() != 0 || publish.delayMillis() != 0
                ? TopicType.DELAYED
                : message.orderKey().isEmpty() ? TopicType.NORMAL : TopicType.ORDERED;
    }

    private Published publish(Publish publish) {
        var topic = reader.requireTopic(publish.topic());
        Integer queue = publish.queue();
        checkQueue(topic, queue);
        var messages = queue != null && topic.type() == TopicType.ORDERED
                ? publish.messages().stream()
                        .map(each -> each.orderKey().isEmpty() ? each.withOrderKey("queue-" + queue) : each)
                        .toList()
                : publish.messages();
        for (Message message : messages) {
            check(topic, type(publish, message));
        }
        boolean hasWindow = !publish.producer().isEmpty() && keys.featureLevel() < FeatureLevel.SECOND;
        var windows = new ProducerWindows(keys);
        if (hasWindow && windows.record(publish.producer(), publish.sequence()) instanceof Published earlier) {
            return earlier;
        }
        topics.checkQuota(topic, messages);
        if (publish.delayMillis() == 0 && publish.deliverAtMillis() <= keys.dateMillis() && !wouldOvertake(publish)) {
            return new Published(send(topic, queue, messages), 0, publish.deliverAtMillis(), false);
        }
        long first = 0;
        for (Message message : publish.messages()) {
            long number = number();
            first = first == 0 ? number : first;
            SCHEDULED.put(
                    keys,
                    publish.delayMillis() == 0
                            ? new ScheduledKey(publish.deliverAtMillis(), number)
                            : ScheduledKey.after(keys.time(), publish.delayMillis(), number),
                    new ScheduledMessage(topic.name(), message, queue, 0));
        }
        if (hasWindow) {
            windows.rememberScheduled(publish.producer(), publish.sequence(), first);
        }
        return new Published(List.of(), first, publish.deliverAtMillis(), false);
    }

    /// Returns whether messages for a chosen queue, whose time has already come, must wait for
    /// earlier messages that are due but not sent yet.
    private boolean wouldOvertake(Publish publish) {
        return publish.queue() != null
                && publish.deliverAtMillis() != 0
                && !SCHEDULED.all().from(0L).through(publish.deliverAtMillis()).isEmpty(keys);
    }

    /// Appends messages to a topic, and assigns them to waiting consumers.
    ///
    /// @param queue the queue that the sender has chosen; null if the cluster chooses
    List<Position> send(Topic topic, @Nullable Integer queue, List<Message> messages) {
        if (ConsumerGroup.isDeadLetters(topic.name())) {
            return queues.addDeadLetters(ConsumerGroup.ofDeadLetters(topic.name()), messages);
        }
        List<Position> positions;
        if (queue == null) {
            positions = queues.append(topic, messages);
        } else {
            long offset = queues.append(topic, queue, messages);
            positions = IntStream.range(0, messages.size())
                    .mapToObj(i -> new Position(queue, offset + i))
                    .toList();
        }
        serve(topic);
        return positions;
    }

    /// Assigns the messages of a topic to the waiting consumers of all groups.
    ///
    /// @return the number of messages examined
    int serve(Topic topic) {
        return serveAfter(topic, "");
    }

    /// Serves the waiting consumers of the groups whose names sort after `group`. If the work
    /// budget runs out, a timer continues in a later log entry.
    int serveAfter(Topic topic, String group) {
        int looked = 0;
        var waiters = WAITERS.where(topic.name()).after(topic.name(), group);
        for (var first = waiters.first(keys); first != null; first = waiters.first(keys)) {
            looked += serve(topic, first.key().group());
            waiters = waiters.after(topic.name(), first.key().group());
            if (keys.budget().isSpent() && !waiters.isEmpty(keys)) {
                new DueTask.ServeLaterGroups(topic.name(), first.key().group()).runAt(0, keys);
                break;
            }
        }
        return looked;
    }

    /// Assigns the messages of a topic to the waiting consumers of one group.
    ///
    /// @return the number of messages examined
    int serve(@Nullable Topic topic, String group) {
        var dispatcher = dispatcher(topic, group);
        return dispatcher == null ? 1 : dispatcher.serve();
    }

    /// Returns the dispatcher for a group in a topic. Returns null if the group has never read the
    /// topic, or if the group or the topic was deleted.
    @Nullable
    Dispatcher dispatcher(@Nullable Topic topic, String name) {
        var group = reader.group(name);
        var subscription = topic == null ? null : reader.subscription(topic.name(), name);
        return topic == null || group == null || subscription == null
                ? null
                : new Dispatcher(keys, topic, group, subscription);
    }

    private Result execute(OfSubscription operation) {
        var topic = reader.requireTopic(operation.topic());
        if (operation instanceof Take take) {
            return take(topic, take);
        }
        var group = reader.group(operation.group());
        if (group == null) {
            throw MessagingRefusal.noSuchGroup(operation.group());
        }
        var subscription = topics.subscription(topic, group, number());
        if (isOfConsumer(operation)) {
            subscription = filters.markUsed(topic.name(), group.name(), subscription);
        } else {
            new IdleGroups(keys).markUsed(group.name());
        }
        var dispatcher = new Dispatcher(keys, topic, group, subscription);
        var deliveries = new DeliveryWriter(keys, dispatcher);
        return switch (operation) {
            case Take _ -> throw new IllegalStateException("handled before");
            case MessagingOperation.Acknowledge acknowledge ->
                new Acknowledged(deliveries.acknowledge(acknowledge.handles()));
            case MessagingOperation.AcknowledgeAll all -> new Acknowledged(deliveries.acknowledgeAll(all.handles()));
            case MessagingOperation.Reject reject ->
                new Acknowledged(deliveries.reject(reject.handles(), reject.delayMillis(), reject.reports()));
            case MessagingOperation.GiveBack back ->
                new Acknowledged(deliveries.giveBack(back.handles(), back.delayMillis()));
            case MessagingOperation.GiveUp giveUp ->
                new Acknowledged(deliveries.giveUp(giveUp.handles(), giveUp.reports()));
            case MessagingOperation.Extend extend ->
                new Extended(deliveries.extend(extend.handle(), extend.expiresAfterMillis(), number()));
            case MessagingOperation.StopWaiting stop -> {
                deliveries.stopWaiting(stop);
                yield new Completed();
            }
            case MessagingOperation.Disconnect disconnect -> {
                deliveries.disconnect(disconnect.lease());
                yield new Completed();
            }
            case MessagingOperation.SeekTime seek -> seek(topic, group, subscription, seek.toMillis());
            case MessagingOperation.SeekOffset seek -> {
                reader.requireQueue(topic.name(), seek.queue());
                deliveries.forgetFrom(new Position(seek.queue(), seek.offset()));
                long offset = dispatcher.seek(seek.queue(), seek.offset());
                offsetWriter().announceSeek(group.name(), topic.name(), seek.queue(), List.of(offset));
                yield new Completed();
            }
            case ReplayDeadLetters all -> replay(all, deadLetters(all), dispatcher, subscription);
            case MessagingOperation.ReplaySelected some -> replay(some, deadLetters(some), dispatcher, subscription);
        };
    }

    private Completed seek(Topic topic, ConsumerGroup group, StoredSubscription subscription, long toMillis) {
        topics.forgetDeliveries(topic.name(), group.name(), subscription);
        var offsets = IntStream.range(0, topic.queues())
                .mapToObj(queue -> reader.offsetAt(topic.name(), queue, toMillis))
                .toList();
        var next = new Dispatcher(keys, topic, group, subscription.movedTo(number(), offsets));
        next.saveOffsets();
        next.serve();
        offsetWriter().announceSeek(group.name(), topic.name(), 0, offsets);
        return new Completed();
    }

    private static boolean isOfConsumer(OfSubscription operation) {
        return !(operation instanceof MessagingOperation.SeekTime
                || operation instanceof MessagingOperation.SeekOffset
                || operation instanceof MessagingOperation.ReplaySelected
                || operation instanceof ReplayDeadLetters);
    }

    private Taken take(Topic topic, Take take) {
        // The lease belongs to the consumer's member. Clients cannot choose it, so it needs no permission check.
        if (take.lease() != 0 && !keys.hasLease(take.lease())) {
            throw MessagingRefusal.NO_SUCH_LEASE.because("the lease of the consumer has ended: reconnect the consumer");
        }
        if (take.isNative()) {
            new IdleGroups(keys).requireNotDeleted(take.group(), take.groupRevision());
        }
        var group = topics.groupOrNew(take.group(), topic);
        var subscription = filters.select(take, topics.subscription(topic, group, number()));
        var dispatcher = new Dispatcher(keys, topic, group, subscription);
        if (take.moreDeliveries() > 0
                && (reader.isWaiting(topic.name(), group.name(), take.id())
                        || !reader.deliveryIds(take.stop(0)).isEmpty())) {
            // This is a repeated request. If it started again, it would overwrite its own deliveries.
            return new Taken(null, take.id());
        }
        var existing = take.id() == 0 ? null : reader.delivery(topic.name(), group.name(), take.id());
        if (existing != null) {
            // This is a repeated request, so return the same delivery.
            return new Taken(existing, 0);
        }
        long id = take.id() == 0 ? number() : take.id();
        var demand = new Demand(
                take.messagesMax(),
                take.bytesMax(),
                take.expiresAfterMillis(),
                take.endsWithLease() ? take.lease() : 0,
                0,
                take.moreDeliveries(),
                take.isNative());
        var delivery = dispatcher.take(id, demand);
        if (dispatcher.hasEndedIsolation()) {
            dispatcher.serve();
        }
        if (delivery != null
                && delivery.messages().size() <= SMALL_BACKLOG
                && demand.after(delivery) instanceof Demand rest
                && dispatcher.waiters() == 0) {
            WAITERS.put(keys, dispatcher.consumer(id), rest, take.lease());
            dispatcher.serve();
            return new Taken(delivery, id);
        }
        if (delivery != null || !take.isWaiting()) {
            return new Taken(delivery, 0);
        }
        WAITERS.put(keys, dispatcher.consumer(id), demand, take.lease());
        dispatcher.continueLater();
        return new Taken(null, id);
    }

    private List<StoredMessage> deadLetters(ReplayDeadLetters replay) {
        String topic = ConsumerGroup.deadLetters(replay.group());
        return reader.messages(topic, 0, replay.fromOffset(), replay.countMax(), Message.BODY_BYTES_MAX * 2);
    }

    private List<StoredMessage> deadLetters(MessagingOperation.ReplaySelected replay) {
        var messages = new ArrayList<StoredMessage>();
        for (long offset : new TreeSet<>(replay.offsets())) {
            var found = reader.message(replay.topic(), replay.group(), new Position(Position.DEAD_LETTERS, offset));
            if (found != null) {
                if (!replay.topic().equals(found.message().properties().get(Message.ORIGINAL_TOPIC))) {
                    throw Refusal.Kind.INVALID_ARGUMENT.because("dead letter " + offset + " is not from "
                            + replay.topic() + ": use the topic in its property " + Message.ORIGINAL_TOPIC);
                }
                messages.add(found);
            }
        }
        return messages;
    }

    private Replayed replay(
            OfSubscription replay,
            List<StoredMessage> messages,
            Dispatcher dispatcher,
            StoredSubscription subscription) {
        int count = 0;
        for (StoredMessage message : messages) {
            boolean isWanted =
                    replay.topic().equals(message.message().properties().get(Message.ORIGINAL_TOPIC))
                            && !dispatcher.replays.isUnderWay(message.position().offset());
            if (isWanted
                    && (offsetWriter().replay(replay.group(), message, subscription.usedMillis() != 0)
                            || dispatcher.replay(message))) {
                count++;
            }
        }
        dispatcher.serve();
        return new Replayed(
                count, messages.isEmpty() ? -1 : messages.getLast().position().offset() + 1);
    }
}
