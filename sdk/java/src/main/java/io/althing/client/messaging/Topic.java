package io.althing.client.messaging;

import io.althing.api.v1.CancelScheduledRequest;
import io.althing.api.v1.ExtendRequest;
import io.althing.api.v1.FetchRequest;
import io.althing.api.v1.MessagingGrpc;
import io.althing.api.v1.PublishRequest;
import io.althing.api.v1.PublishResponse;
import io.althing.api.v1.SettleRequest;
import io.althing.api.v1.Settlement;
import io.althing.api.v1.TakeRequest;
import io.althing.api.v1.TopicMessage;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.RetryMode;
import io.althing.client.rpc.Rpc;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Flow;
import java.util.function.Function;
import java.util.stream.Stream;

/// Sends messages to one topic, and consumes them.
///
/// ```java
/// Topic orders = althing.topic("orders");
/// orders.publish(NewMessage.of("order 17")).await();
/// MessageConsumer consumer = orders.subscribe("billing", message -> bill(message.text()));
/// ```
///
/// Once an answer to a request that sends messages succeeds, they are on the disks of a majority of
/// members. A group gets each of them at least once. All methods are thread-safe.
///
/// Requests fail with [io.althing.client.error.NotFoundException] if there is no such topic: create
/// it with `ctl topic create` or [MessagingAdmin].
public final class Topic {
    private final Topics topics;
    private final String name;

    Topic(Topics topics, String name) {
        this.topics = topics;
        this.name = name;
    }

    private Rpc rpc() {
        return topics.rpc();
    }

    public String name() {
        return name;
    }

    /// Publishes messages atomically: either all are stored or none. They are stored only once,
    /// even if the client has to retry.
    ///
    /// If another request for this topic is in flight, the call waits up to 5 ms and is batched
    /// with other calls. An invalid message of another call does not get this call rejected.
    ///
    /// A client has at most 4 MiB of messages in flight. Further calls wait in their order, and their
    /// timeout begins when they are sent. A call that has waited for a whole timeout fails with an
    /// `OverloadedException`, and has no effect.
    ///
    /// @param messages 1 to 1,000 messages, with at most 1,000,000 bytes in total
    /// @return the messages' offsets, in order. Below feature level 2, they are empty if the
    ///     request had to be retried
    public Answer<List<Long>> publish(NewMessage... messages) {
        List<TopicMessage> wire = Stream.of(messages).map(NewMessage::toWire).toList();
        return new Answer<>(topics.batches().publish(name, wire), rpc().callbacks());
    }

    /// Schedules a message for delivery at the given time, which may be at most a year from now.
    public Answer<ScheduledMessage> publishAt(Instant time, NewMessage message) {
        return send(
                topics.request(name, List.of(message)).toBuilder().setDeliverAtMillis(time.toEpochMilli()),
                response -> new ScheduledMessage(
                        response.getDeliverAtMillis() == 0 ? time : Instant.ofEpochMilli(response.getDeliverAtMillis()),
                        response.getScheduled()));
    }

    /// Publishes messages to a specific queue, in the given order. A body can have up to 4 MiB if
    /// the members' `--max-request-bytes` allows it.
    ///
    /// @param queue the queue's number, starting at 0; the request fails if the topic has no such
    ///     queue
    /// @return the messages' offsets, as for [#publish]
    public Answer<List<Long>> publishTo(int queue, List<NewMessage> messages) {
        return send(topics.request(name, messages).toBuilder().setQueue(queue), Topic::offsets);
    }

    /// Sends a request on its own, without batching.
    private <T> Answer<T> send(PublishRequest.Builder builder, Function<PublishResponse, T> result) {
        topics.flush(name);
        return topics.publish(builder, () -> {}, result);
    }

    static List<Long> offsets(PublishResponse response) {
        return response.getPositionsList().stream()
                .map(each -> each.getOffset())
                .toList();
    }

    /// Cancels a scheduled message.
    ///
    /// Fails with [io.althing.client.error.NotFoundException] if the message has already been
    /// delivered or cancelled.
    public Answer<Long> cancel(ScheduledMessage message) {
        CancelScheduledRequest request = CancelScheduledRequest.newBuilder()
                .setDeliverAtMillis(message.deliverAt().toEpochMilli())
                .setScheduled(message.number())
                .build();
        return rpc().idempotent(MessagingGrpc.getCancelScheduledMethod(), request, response -> response.getRevision());
    }

    /// Starts a consumer in the given group, which processes up to 16 messages at a time until it
    /// is closed.
    public MessageConsumer subscribe(String group, MessageHandler handler) {
        return subscribe(ConsumerOptions.of(group), handler);
    }

    /// Starts a consumer that passes messages to the handler until it is closed, and returns
    /// immediately. A new group begins with the oldest message that the topic retains; use
    /// [MessagingAdmin#seek] to begin elsewhere.
    public MessageConsumer subscribe(ConsumerOptions options, MessageHandler handler) {
        return topics.subscribe(name, options, handler, false);
    }

    /// Returns the messages of a group as a reactive stream. A message is acknowledged when
    /// `onNext` has returned. If the group is deleted, the stream ends with `onError`.
    public Flow.Publisher<ReceivedMessage> stream(ConsumerOptions options) {
        return new MessagePublisher(topics, name, options);
    }

    /// Polls for messages as a consumer in the group, and waits if there are none. [#acknowledge]
    /// or [#renew] the messages within 30 s, or they are redelivered.
    ///
    /// @param maxMessages the maximum number of messages, 1 to 1,000
    /// @param wait how long to wait for a message; at most a minute
    /// @return the messages; empty on timeout
    public Answer<List<ReceivedMessage>> take(String group, int maxMessages, Duration wait) {
        TakeRequest request = TakeRequest.newBuilder()
                .setTopic(name)
                .setGroup(group)
                .setMaxMessages(maxMessages)
                .setWaitMillis((int) wait.toMillis())
                .build();
        return rpc().waiting(wait.plus(rpc().timeout()))
                .call(
                        MessagingGrpc.getTakeMethod(),
                        request,
                        // A retry is safe: if a response is lost, the cluster redelivers its messages later.
                        RetryMode.DEDUPLICATED,
                        response -> received(group, response.getMessagesList()));
    }

    /// Acknowledges messages from [#take], so that they are not delivered again.
    ///
    /// @return the number of messages whose processing time had already expired
    public Answer<Integer> acknowledge(String group, List<ReceivedMessage> messages) {
        return settle(group, messages, MessageStream.ACKNOWLEDGED, MessageStream.DELAY_OF_GROUP);
    }

    /// Rejects messages from [#take], so that they are redelivered after the group's retry delay.
    public Answer<Integer> reject(String group, List<ReceivedMessage> messages) {
        return settle(group, messages, topics.rejection(""), MessageStream.DELAY_OF_GROUP);
    }

    /// Like [#reject(String, List)], with an error that operators see if a message becomes a dead
    /// letter.
    public Answer<Integer> reject(String group, List<ReceivedMessage> messages, String error) {
        return settle(group, messages, topics.rejection(error), MessageStream.DELAY_OF_GROUP);
    }

    /// Rejects messages from [#take], so that they are redelivered after `delay`.
    ///
    /// @param delay the delay, from 0 to a year
    /// @throws IllegalArgumentException if the delay is negative
    public Answer<Integer> reject(String group, List<ReceivedMessage> messages, Duration delay) {
        if (delay.isNegative()) {
            throw new IllegalArgumentException("a delay cannot be negative: " + delay);
        }
        return settle(group, messages, topics.rejection(""), delay.toMillis());
    }

    /// Extends the processing time of a message from [#take]. Fails with
    /// [io.althing.client.error.RefusedException] if that time has already expired. If the outcome
    /// of this request is unknown, the message may be redelivered when its time expires.
    ///
    /// @param time the new processing time, counted from now; 1 ms to a day
    /// @return the message to acknowledge in place of the old object, which is no longer valid
    public Answer<ReceivedMessage> renew(String group, ReceivedMessage message, Duration time) {
        ExtendRequest request = ExtendRequest.newBuilder()
                .setTopic(name)
                .setGroup(group)
                .setHandle(message.handle())
                .setExpiresAfterMillis(Math.max(1, time.toMillis()))
                .build();
        return rpc().write(MessagingGrpc.getExtendMethod(), request, message::renewed);
    }

    private Answer<Integer> settle(String group, List<ReceivedMessage> messages, Settlement outcome, long delayMillis) {
        Settlement settlement = outcome.toBuilder()
                .addAllHandles(messages.stream().map(ReceivedMessage::handle).toList())
                .setDelayMillis(delayMillis)
                .build();
        SettleRequest request = SettleRequest.newBuilder()
                .setTopic(name)
                .setGroup(group)
                .addSettle(settlement)
                .build();
        return rpc().idempotent(MessagingGrpc.getSettleMethod(), request, response -> response.getExpiredCount());
    }

    /// Reads messages of a queue from an offset, without affecting any consumer group.
    ///
    /// @param offset the first offset to read. If that message was deleted, the result begins with
    ///     the oldest retained message.
    /// @param minBytes the call waits until the bodies have this many bytes or there are
    ///     `maxMessages`; 0 to wait for one message
    /// @param wait the longest wait, at most a minute; afterwards the available messages are
    ///     returned
    public Answer<List<ReceivedMessage>> fetch(int queue, long offset, int maxMessages, int minBytes, Duration wait) {
        FetchRequest request = FetchRequest.newBuilder()
                .setTopic(name)
                .setQueue(queue)
                .setOffset(offset)
                .setMaxMessages(maxMessages)
                .setMinBytes(minBytes)
                .setWaitMillis((int) wait.toMillis())
                .build();
        return rpc().waiting(wait.plus(rpc().timeout()))
                .read(MessagingGrpc.getFetchMethod(), request, response -> received("", response.getMessagesList()));
    }

    private List<ReceivedMessage> received(String group, List<io.althing.api.v1.ReceivedMessage> messages) {
        return messages.stream()
                .map(wire -> new ReceivedMessage(name, group, wire))
                .toList();
    }
}
