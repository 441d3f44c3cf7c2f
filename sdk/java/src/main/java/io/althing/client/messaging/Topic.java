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
/// Requests fail with [io.althing.client.error.NotFoundException] if there is no such topic: create it
/// with `ctl topic create` or [MessagingAdmin].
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

    /// Sends messages: all of them or none, and once even if the request has to be repeated.
    ///
    /// While a request for this topic is under way, the call waits up to 5 ms for its response, and shares the next
    /// request with other calls. It is not refused because of their messages.
    ///
    /// @param messages 1 to 1,000, together at most 1,000,000 bytes
    /// @return the offsets, in their order; empty if the request had to be repeated
    public Answer<List<Long>> publish(NewMessage... messages) {
        List<TopicMessage> wire = Stream.of(messages).map(NewMessage::toWire).toList();
        return new Answer<>(topics.batches().publish(name, wire), rpc().callbacks());
    }

    /// Sends a message that is delivered at a time, at most a year from now.
    public Answer<ScheduledMessage> publishAt(Instant time, NewMessage message) {
        return send(
                topics.request(name, List.of(message)).toBuilder().setDeliverAtMillis(time.toEpochMilli()),
                response -> new ScheduledMessage(
                        response.getDeliverAtMillis() == 0 ? time : Instant.ofEpochMilli(response.getDeliverAtMillis()),
                        response.getScheduled()));
    }

    /// Sends messages to one queue, in this order. A body can have 4 MiB, if the members' `--max-request-bytes`
    /// allows that. Completes with their offsets; with none if the request had to be repeated.
    ///
    /// @param queue from 0; refused if the topic has no such queue
    public Answer<List<Long>> publishTo(int queue, List<NewMessage> messages) {
        return send(topics.request(name, messages).toBuilder().setQueue(queue), Topic::offsets);
    }

    /// Sends a request that no other call shares.
    private <T> Answer<T> send(PublishRequest.Builder builder, Function<PublishResponse, T> result) {
        PublishRequest request = builder.build();
        topics.flush(name);
        return rpc().ask(MessagingGrpc.getPublishMethod(), request, RetryMode.DEDUPLICATED, response -> {
            rpc().meter().sent(name, request.getMessagesCount());
            return result.apply(response);
        });
    }

    static List<Long> offsets(PublishResponse response) {
        return response.getPositionsList().stream()
                .map(each -> each.getOffset())
                .toList();
    }

    /// Deletes a message before its time.
    ///
    /// Fails with [io.althing.client.error.NotFoundException] if it was delivered or cancelled before.
    public Answer<Long> cancel(ScheduledMessage message) {
        CancelScheduledRequest request = CancelScheduledRequest.newBuilder()
                .setDeliverAtMillis(message.deliverAt().toEpochMilli())
                .setScheduled(message.number())
                .build();
        return rpc().ask(
                        MessagingGrpc.getCancelScheduledMethod(),
                        request,
                        RetryMode.DEDUPLICATED,
                        response -> response.getRevision());
    }

    /// Processes the messages of a group in this program until it is closed, up to 16 at the same time.
    public MessageConsumer subscribe(String group, MessageHandler handler) {
        return subscribe(ConsumerOptions.of(group), handler);
    }

    /// Processes the messages of a group in this program until it is closed. Returns at once. The group gets
    /// all messages that the topic still has; see [MessagingAdmin#seek] to begin elsewhere.
    public MessageConsumer subscribe(ConsumerOptions options, MessageHandler handler) {
        return topics.subscribe(name, options, handler);
    }

    /// Returns the messages of a group as a reactive stream. A message is acknowledged when `onNext` has
    /// returned.
    public Flow.Publisher<ReceivedMessage> stream(ConsumerOptions options) {
        return new MessagePublisher(rpc(), name, options);
    }

    /// Takes messages for a group, and waits for some if there are none. Acknowledge or [#renew] them
    /// within 30 s.
    ///
    /// @param maxMessages 1 to 1,000
    /// @param wait at most a minute
    /// @return empty if there were none in time
    public Answer<List<ReceivedMessage>> take(String group, int maxMessages, Duration wait) {
        TakeRequest request = TakeRequest.newBuilder()
                .setTopic(name)
                .setGroup(group)
                .setMaxMessages(maxMessages)
                .setWaitMillis((int) wait.toMillis())
                .build();
        return rpc().waiting(wait.plus(rpc().timeout()))
                .ask(
                        MessagingGrpc.getTakeMethod(),
                        request,
                        // Messages of a lost response are delivered again later.
                        RetryMode.DEDUPLICATED,
                        response -> received(response.getMessagesList()));
    }

    /// Acknowledges messages from [#take].
    ///
    /// @return how many of them had been taken from this consumer, because it took too long
    public Answer<Integer> acknowledge(String group, List<ReceivedMessage> messages) {
        return settle(group, messages, Settlement.Outcome.ACKNOWLEDGED, MessageStream.DELAY_OF_GROUP);
    }

    /// Gives messages from [#take] back, to be delivered again after the delay of the group.
    public Answer<Integer> reject(String group, List<ReceivedMessage> messages) {
        return settle(group, messages, Settlement.Outcome.REJECTED, MessageStream.DELAY_OF_GROUP);
    }

    /// Gives messages from [#take] back, to be delivered again after a time.
    ///
    /// @param delay from 0 to a year
    /// @throws IllegalArgumentException if it is negative
    public Answer<Integer> reject(String group, List<ReceivedMessage> messages, Duration delay) {
        if (delay.isNegative()) {
            throw new IllegalArgumentException("a delay cannot be negative: " + delay);
        }
        return settle(group, messages, Settlement.Outcome.REJECTED, delay.toMillis());
    }

    /// Keeps a message from [#take] for longer. Fails with [io.althing.client.error.RefusedException] if its
    /// time was up before. After an unknown outcome, the message may be delivered again after that time.
    ///
    /// @param time from now, from 1 ms to a day
    /// @return the message to acknowledge; the old one cannot be used any more
    public Answer<ReceivedMessage> renew(String group, ReceivedMessage message, Duration time) {
        ExtendRequest request = ExtendRequest.newBuilder()
                .setTopic(name)
                .setGroup(group)
                .setHandle(message.handle())
                .setExpiresAfterMillis(Math.max(1, time.toMillis()))
                .build();
        return rpc().ask(MessagingGrpc.getExtendMethod(), request, RetryMode.WRITE, message::renewed);
    }

    private Answer<Integer> settle(
            String group, List<ReceivedMessage> messages, Settlement.Outcome outcome, long delayMillis) {
        Settlement settlement = Settlement.newBuilder()
                .addAllHandles(messages.stream().map(ReceivedMessage::handle).toList())
                .setOutcome(outcome)
                .setDelayMillis(delayMillis)
                .build();
        SettleRequest request = SettleRequest.newBuilder()
                .setTopic(name)
                .setGroup(group)
                .addSettle(settlement)
                .build();
        return rpc().ask(
                        MessagingGrpc.getSettleMethod(),
                        request,
                        RetryMode.DEDUPLICATED,
                        response -> response.getExpiredCount());
    }

    /// Reads a queue from an offset on, without taking the messages from any group.
    ///
    /// @param offset if it was deleted, the result begins with the oldest message that is kept
    /// @param minBytes waits for so many bytes of bodies, or for `maxMessages`; 0 for one message
    /// @param wait at most a minute; returns what there is then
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
                .ask(
                        MessagingGrpc.getFetchMethod(),
                        request,
                        RetryMode.READ,
                        response -> received(response.getMessagesList()));
    }

    private List<ReceivedMessage> received(List<io.althing.api.v1.ReceivedMessage> messages) {
        return messages.stream().map(wire -> new ReceivedMessage(name, wire)).toList();
    }
}
