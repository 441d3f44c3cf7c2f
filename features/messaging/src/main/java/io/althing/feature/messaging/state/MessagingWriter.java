package io.althing.feature.messaging.state;

import io.althing.feature.messaging.state.MessagingOperation.OfSubscription;
import io.althing.feature.messaging.state.MessagingOperation.Publish;
import io.althing.feature.messaging.state.MessagingOperation.ReplayDeadLetters;
import io.althing.feature.messaging.state.MessagingOperation.Take;
import io.althing.feature.messaging.state.MessagingResponse.Acknowledged;
import io.althing.feature.messaging.state.MessagingResponse.Completed;
import io.althing.feature.messaging.state.MessagingResponse.Extended;
import io.althing.feature.messaging.state.MessagingResponse.Published;
import io.althing.feature.messaging.state.MessagingResponse.Reason;
import io.althing.feature.messaging.state.MessagingResponse.Replayed;
import io.althing.feature.messaging.state.MessagingResponse.Result;
import io.althing.feature.messaging.state.MessagingResponse.Saved;
import io.althing.feature.messaging.state.MessagingResponse.Taken;
import io.althing.feature.messaging.state.entry.MessagingKeys;
import io.althing.feature.messaging.state.entry.RecordCodec;
import io.althing.feature.messaging.state.entry.StoredDelivery;
import io.althing.feature.messaging.state.entry.Subscription;
import io.althing.feature.messaging.state.entry.Waiter;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.Position;
import io.althing.feature.messaging.state.model.StoredMessage;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.store.module.Workspace;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes the operations of one request.
final class MessagingWriter {
    /// More would let two requests have the same numbers.
    static final int NUMBERS_MAX = 1 << 12;

    private final Workspace keys;
    private final long nowMillis;
    private final MessagingReader reader;
    private final TopicWriter topics;
    private final QueueWriter queues;
    private final PreparedWriter prepared;
    private final GroupFilters filters;
    private int numbers;

    MessagingWriter(Workspace keys, long nowMillis) {
        this.keys = keys;
        this.nowMillis = nowMillis;
        this.reader = new MessagingReader(keys);
        this.topics = new TopicWriter(keys);
        this.queues = new QueueWriter(keys, nowMillis);
        this.prepared = new PreparedWriter(keys, nowMillis);
        this.filters = new GroupFilters(keys, nowMillis);
    }

    Result execute(MessagingOperation operation) throws RefusalException {
        switch (operation) {
            case Publish publish -> {
                return publish(publish);
            }
            case OfSubscription ofSubscription -> {
                return execute(ofSubscription);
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
                var topic = topic(prepare.topic());
                check(topic, TopicType.TRANSACTIONAL);
                topics.checkQuota(topic, List.of(prepare.message()));
                prepared.prepare(prepare);
            }
            case MessagingOperation.EndPrepared(var id, var isCommit) -> {
                var committed = prepared.end(id, isCommit);
                if (committed != null) {
                    send(committed.topic(), List.of(committed.message()));
                }
            }
            case MessagingOperation.TakeCheck(var id, var checks) -> prepared.takeCheck(id, checks);
            case MessagingOperation.CancelScheduled(var dueMillis, var scheduled) -> {
                var key = MessagingKeys.scheduled(dueMillis, scheduled);
                if (keys.get(key) == null) {
                    throw new RefusalException(Reason.NOT_SCHEDULED, Long.toString(scheduled));
                }
                keys.delete(key);
            }
            case MessagingOperation.RunDue _ -> new DueWork(keys, nowMillis, this).run();
        }
        return new Completed();
    }

    private long number() {
        if (numbers == NUMBERS_MAX) {
            throw new IllegalStateException("a request has too many operations");
        }
        return keys.nextRevision() * NUMBERS_MAX + numbers++;
    }

    private Topic topic(String name) throws RefusalException {
        var topic = reader.topic(name);
        if (topic == null) {
            throw new RefusalException(Reason.NO_SUCH_TOPIC, name);
        }
        return topic;
    }

    private static void check(Topic topic, TopicType type) throws RefusalException {
        if (!topic.accepts(type)) {
            throw new RefusalException(Reason.WRONG_TYPE, topic.name());
        }
    }

    private static TopicType type(Publish publish, Message message) {
        return publish.deliverAtMillis() != 0
                ? TopicType.DELAYED
                : message.orderKey().isEmpty() ? TopicType.NORMAL : TopicType.ORDERED;
    }

    private Published publish(Publish publish) throws RefusalException {
        var topic = topic(publish.topic());
        for (Message message : publish.messages()) {
            check(topic, type(publish, message));
        }
        if (!publish.producer().isEmpty() && !topics.isFirst(publish.producer(), publish.sequence(), nowMillis)) {
            return new Published(List.of(), topics.scheduledBy(publish.producer(), publish.sequence()), true);
        }
        topics.checkQuota(topic, publish.messages());
        if (publish.deliverAtMillis() <= nowMillis) {
            return new Published(send(topic.name(), publish.messages()), 0, false);
        }
        long first = 0;
        for (Message message : publish.messages()) {
            long number = number();
            first = first == 0 ? number : first;
            keys.put(
                    MessagingKeys.scheduled(publish.deliverAtMillis(), number),
                    RecordCodec.encode(topic.name(), message));
        }
        if (!publish.producer().isEmpty()) {
            topics.rememberScheduled(publish.producer(), publish.sequence(), first);
        }
        return new Published(List.of(), first, false);
    }

    /// Adds messages to a topic, and gives them to the consumers that wait. Does nothing if the topic was
    /// deleted meanwhile.
    List<Position> send(String name, List<Message> messages) {
        var topic = reader.topic(name);
        if (topic == null) {
            return List.of();
        }
        var positions = queues.append(topic, messages);
        serve(name);
        return positions;
    }

    /// Gives the messages of a topic to all consumers that wait.
    void serve(String name) {
        var rest = MessagingKeys.allOf(MessagingKeys.WAITER, name);
        while (true) {
            var first = keys.rangeWithoutValues(rest, 1);
            if (first.isEmpty()) {
                return;
            }
            String group = MessagingKeys.second(first.getFirst().key());
            serve(name, group);
            rest = MessagingKeys.after(MessagingKeys.allOf(MessagingKeys.WAITER, name, group), rest);
        }
    }

    /// Does nothing if the topic or the group was deleted.
    ///
    /// @return how many messages it has looked at
    int serve(String topic, String group) {
        var dispatcher = dispatcher(topic, group);
        return dispatcher == null ? 1 : dispatcher.serve();
    }

    /// Returns null if the group has not read the topic, or one of them was deleted.
    @Nullable
    Dispatcher dispatcher(String topic, String group) {
        var found = reader.topic(topic);
        var consumers = reader.group(group);
        var subscription = reader.subscription(topic, group);
        return found == null || consumers == null || subscription == null
                ? null
                : new Dispatcher(keys, nowMillis, found, consumers, subscription);
    }

    private Result execute(OfSubscription operation) throws RefusalException {
        var topic = topic(operation.topic());
        if (operation instanceof Take take) {
            return take(topic, take);
        }
        var group = reader.group(operation.group());
        if (group == null) {
            throw new RefusalException(Reason.NO_SUCH_GROUP, operation.group());
        }
        var subscription = topics.subscription(topic, group, number());
        if (isOfConsumer(operation)) {
            filters.markUsed(topic.name(), group.name(), subscription);
        }
        var dispatcher = new Dispatcher(keys, nowMillis, topic, group, subscription);
        var deliveries = new DeliveryWriter(keys, nowMillis, dispatcher);
        return switch (operation) {
            case Take _ -> throw new IllegalStateException("handled before");
            case MessagingOperation.Acknowledge acknowledge ->
                new Acknowledged(deliveries.acknowledge(acknowledge.handles()));
            case MessagingOperation.Reject reject ->
                new Acknowledged(deliveries.reject(reject.handles(), reject.delayMillis()));
            case MessagingOperation.GiveBack back -> new Acknowledged(deliveries.giveBack(back.handles()));
            case MessagingOperation.GiveUp giveUp -> new Acknowledged(deliveries.giveUp(giveUp.handles()));
            case MessagingOperation.Extend extend ->
                new Extended(deliveries.extend(extend.handle(), extend.expiresAfterMillis(), number()));
            case MessagingOperation.StopWaiting stop -> {
                deliveries.stopWaiting(stop.id());
                yield new Completed();
            }
            case MessagingOperation.SeekTime seek -> {
                topics.forgetDeliveries(topic.name(), group.name(), subscription);
                var moved = new Subscription(subscription.filter, number(), subscription.next, subscription.usedMillis);
                for (int queue = 0; queue < topic.queues(); queue++) {
                    moved.next[queue] = reader.offsetAt(topic.name(), queue, seek.toMillis());
                }
                var next = new Dispatcher(keys, nowMillis, topic, group, moved);
                next.save();
                next.serve();
                yield new Completed();
            }
            case MessagingOperation.SeekOffset seek -> {
                if (seek.queue() < 0 || seek.queue() >= topic.queues()) {
                    throw new RefusalException(Reason.NO_SUCH_QUEUE, topic.name());
                }
                subscription.next[seek.queue()] = Math.clamp(
                        seek.offset(), 0, reader.end(topic.name(), seek.queue()).nextOffset());
                dispatcher.save();
                dispatcher.serve();
                yield new Completed();
            }
            case ReplayDeadLetters replay -> replay(replay, dispatcher);
        };
    }

    private static boolean isOfConsumer(OfSubscription operation) {
        return !(operation instanceof MessagingOperation.SeekTime
                || operation instanceof MessagingOperation.SeekOffset
                || operation instanceof ReplayDeadLetters);
    }

    private Taken take(Topic topic, Take take) throws RefusalException {
        if (take.lease() != 0 && !keys.hasClientLease(take.lease())) {
            throw new RefusalException(Reason.NO_SUCH_LEASE, take.group());
        }
        var group = topics.groupOrNew(take.group(), topic);
        var subscription = filters.select(take, topics.subscription(topic, group, number()));
        var dispatcher = new Dispatcher(keys, nowMillis, topic, group, subscription);
        var existing = take.id() == 0 ? null : reader.delivery(topic.name(), group.name(), take.id());
        if (existing != null) {
            // The request is repeated.
            return new Taken(existing, 0);
        }
        var waiter = new Waiter(
                take.id() == 0 ? number() : take.id(),
                take.messagesMax(),
                take.bytesMax(),
                take.expiresAfterMillis(),
                take.lease(),
                take.endsWithLease());
        var delivery = dispatcher.take(waiter);
        if (delivery != null || !take.isWaiting()) {
            return new Taken(delivery, 0);
        }
        keys.put(
                MessagingKeys.numbered(MessagingKeys.WAITER, topic.name(), group.name(), waiter.id()),
                RecordCodec.encode(waiter),
                waiter.lease());
        dispatcher.continueLater();
        return new Taken(null, waiter.id());
    }

    private Replayed replay(ReplayDeadLetters replay, Dispatcher dispatcher) {
        String deadLetters = ConsumerGroup.deadLetters(replay.group());
        var messages =
                reader.messages(deadLetters, 0, replay.fromOffset(), replay.countMax(), Message.BODY_BYTES_MAX * 2);
        int count = 0;
        for (StoredMessage message : messages) {
            if (replay.topic().equals(message.message().properties().get(Message.ORIGINAL_TOPIC))) {
                var position =
                        new Position(Position.DEAD_LETTERS, message.position().offset());
                dispatcher.retry(new StoredDelivery.Entry(position, 0, ""), 0);
                count++;
            }
        }
        dispatcher.serve();
        return new Replayed(
                count, messages.isEmpty() ? -1 : messages.getLast().position().offset() + 1);
    }

    /// Ends a delivery whose time is up.
    ///
    /// @return how many messages it has looked at
    int expire(String topic, String group, long id) {
        var dispatcher = dispatcher(topic, group);
        return dispatcher == null ? 1 : new DeliveryWriter(keys, nowMillis, dispatcher).expire(id);
    }
}
