package io.althing.client.messaging;

import io.althing.api.mapping.LocalProcess;
import io.althing.api.mapping.StageFailures;
import io.althing.api.v1.CommitRequest;
import io.althing.api.v1.CommitResponse;
import io.althing.api.v1.KeyTransactionsGrpc;
import io.althing.api.v1.MessagingGrpc;
import io.althing.api.v1.PublishRequest;
import io.althing.api.v1.PublishResponse;
import io.althing.api.v1.ReadKeysRequest;
import io.althing.api.v1.ReadKeysResponse;
import io.althing.api.v1.Settlement;
import io.althing.api.v1.TopicMessage;
import io.althing.client.log.UserCode;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.OrderedCalls;
import io.althing.client.rpc.RetryMode;
import io.althing.client.rpc.Rpc;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// The state that all [Topic] handles of one client share: request numbers, batches of unsent
/// messages, and open consumers.
public final class Topics implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Topics.class.getName());

    /// How long a call of `publish` waits at most for others to share a request with.
    private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /// The cluster stores no more of an error than this.
    private static final int ERROR_LENGTH = 1_000;

    private final Rpc rpc;
    private final String application;
    private final OrderedCalls writes;
    private final PublishBatches batches;
    private final RequestNumbers numbers = new RequestNumbers();

    /// Whether a response has shown that the cluster has [StepSupport#FEATURE_LEVEL].
    private volatile boolean hasSteps;

    private final Map<MessageStream, RunningConsumer> consumers = new ConcurrentHashMap<>();

    public Topics(Rpc rpc, String application) {
        this.application = application;
        this.rpc = rpc;
        this.writes = new OrderedCalls(rpc);
        this.batches = new PublishBatches(this::send, task -> rpc.after(LINGER_NANOS, task));
    }

    Rpc rpc() {
        return rpc;
    }

    /// Returns the sender for all requests that contain messages, which keeps them in order.
    public OrderedCalls writes() {
        return writes;
    }

    /// Returns a settlement without handles that rejects messages, and says who has failed and why.
    Settlement rejection(String error) {
        return Settlement.newBuilder()
                .setOutcome(Settlement.Outcome.REJECTED)
                .setError(error.substring(0, Math.min(error.length(), ERROR_LENGTH)))
                .setConsumer(application + " on " + LocalProcess.host() + ", pid "
                        + ProcessHandle.current().pid())
                .build();
    }

    /// Runs the handler of a message, logs its failure, and returns the settlement for the message.
    Settlement handle(MessageHandler handler, ReceivedMessage message) {
        try {
            handler.handle(message);
            return MessageStream.ACKNOWLEDGED;
        } catch (NotProcessedException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the step of message " + message + " has not committed, which costs the message no attempt",
                    UserCode.printable(e));
            return MessageStream.POSTPONED;
        } catch (Throwable e) {
            Throwable failure = UserCode.printable(e);
            LOG.log(
                    System.Logger.Level.WARNING,
                    "message " + message + " failed at attempt " + message.attempt()
                            + ", and is delivered again or becomes a dead letter",
                    failure);
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            return rejection(failure);
        }
    }

    /// Returns a rejection with an exception and its causes, because frameworks wrap the real one.
    private Settlement rejection(Throwable failure) {
        var error = new StringBuilder(failure.toString());
        for (var cause = failure.getCause(); cause != null && error.length() < ERROR_LENGTH; cause = cause.getCause()) {
            error.append("; caused by ").append(cause);
        }
        return rejection(error.toString());
    }

    PublishBatches batches() {
        return batches;
    }

    private CompletableFuture<List<Long>> send(String topic, List<TopicMessage> messages, Runnable repeated) {
        CompletableFuture<List<Long>> offsets = new CompletableFuture<>();
        publish(PublishRequest.newBuilder().setTopic(topic).addAllMessages(messages), repeated, Topic::offsets)
                .directly((value, failure) -> StageFailures.forward(offsets, value, failure));
        return offsets;
    }

    /// Numbers a request and sends it.
    ///
    /// @param repeated called before a retry whose previous attempt had an unknown outcome
    <T> Answer<T> publish(PublishRequest.Builder builder, Runnable repeated, Function<PublishResponse, T> result) {
        RequestNumbers.Numbered number = numbers.begin();
        PublishRequest request = builder.setProducer(number.producer())
                .setSequence(number.sequence())
                .setAnsweredBelow(number.answeredBelow())
                .build();
        UnaryOperator<PublishRequest> again = same -> {
            repeated.run();
            return same;
        };
        Answer<T> answer =
                writes.call(MessagingGrpc.getPublishMethod(), request, again, RetryMode.DEDUPLICATED, response -> {
                    rpc.meter().sent(request.getTopic(), request.getMessagesCount());
                    return result.apply(response);
                });
        answer.directly((value, failure) -> numbers.end(number));
        return answer;
    }

    /// Sends a commit. If the cluster recognises repeated commits, a commit whose response is lost
    /// is sent again. Applications use `Althing.changes` instead.
    public <T> Answer<T> commit(CommitRequest request, Function<CommitResponse, T> result) {
        request.getMessagesList().forEach(each -> flush(each.getTopic()));
        // The cluster stores the number with its messages. A commit without messages gets no number, so that it still
        // works while the quota of messaging is exceeded.
        if (hasSteps && request.getMessagesCount() + request.getAcknowledgeCount() > 0) {
            RequestNumbers.Numbered number = numbers.begin();
            CommitRequest numbered = request.toBuilder()
                    .setProducer(number.producer())
                    .setSequence(number.sequence())
                    .setAnsweredBelow(number.answeredBelow())
                    .build();
            Answer<T> answer = writes.call(MessagingGrpc.getCommitMethod(), numbered, RetryMode.DEDUPLICATED, result);
            answer.directly((value, failure) -> numbers.end(number));
            return answer;
        }
        int newParts = request.getAcknowledgeCount()
                + request.getHeldCount()
                + request.getSagasCount()
                + request.getCompareCount();
        if (hasSteps || newParts == 0) {
            // Asking for the feature level first would let later messages overtake this commit.
            return writes.call(MessagingGrpc.getCommitMethod(), request, RetryMode.WRITE, response -> {
                if (response.getFeatureLevel() >= StepSupport.FEATURE_LEVEL) {
                    hasSteps = true;
                }
                return result.apply(response);
            });
        }
        return rpc.read(
                        KeyTransactionsGrpc.getReadMethod(),
                        ReadKeysRequest.getDefaultInstance(),
                        ReadKeysResponse::getFeatureLevel)
                .then(level -> {
                    StepSupport.require(level);
                    hasSteps = true;
                    return commit(request, result);
                });
    }

    /// Sends the batched calls of `publish` now, so that another kind of request for this topic
    /// cannot overtake them.
    public void flush(String topic) {
        batches.flush(topic);
    }

    public Topic topic(String name) {
        return new Topic(this, name);
    }

    /// Returns a request to send messages. It has no number yet.
    public PublishRequest request(String topic, List<NewMessage> messages) {
        return PublishRequest.newBuilder()
                .setTopic(topic)
                .addAllMessages(messages.stream().map(NewMessage::toWire).toList())
                .build();
    }

    /// Starts a consumer. Applications use [Topic#subscribe] or `Althing.process` instead.
    ///
    /// @param isCommitting whether the handler acknowledges each message itself, in a commit
    public MessageConsumer subscribe(
            String topic, ConsumerOptions options, MessageHandler handler, boolean isCommitting) {
        return new MessageConsumer(this, topic, options, handler, isCommitting).start();
    }

    /// Starts the stream of a consumer, which is closed with this client.
    void start(MessageStream stream, RunningConsumer consumer) {
        consumers.put(stream, consumer);
        stream.start();
    }

    /// Closes the stream of a consumer that has ended.
    void end(MessageStream stream) {
        stream.close();
        consumers.remove(stream);
    }

    /// Lets all consumers accept no further messages, without waiting for their handlers.
    public void stop() {
        consumers.values().forEach(each -> each.stop().run());
    }

    /// Closes all consumers.
    @Override
    public void close() {
        stop();
        consumers.values().forEach(each -> each.close().run());
    }
}
