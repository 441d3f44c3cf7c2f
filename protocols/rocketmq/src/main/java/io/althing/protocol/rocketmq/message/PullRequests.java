package io.althing.protocol.rocketmq.message;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.PullMessageRequest;
import apache.rocketmq.v2.PullMessageResponse;
import apache.rocketmq.v2.SystemProperties;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.service.MessagingErrors;
import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.MessagingResponse.Reason;
import io.althing.feature.messaging.state.filter.MessageFilter;
import io.althing.feature.messaging.state.model.StoredMessage;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.node.metrics.WaitingCallMetrics;
import io.althing.platform.ProtocolContext;
import io.althing.platform.waiting.WaitingCall;
import io.althing.protocol.rocketmq.client.ClientCall;
import io.althing.protocol.rocketmq.wire.MessageCodec;
import io.althing.protocol.rocketmq.wire.ResourceNames;
import io.althing.protocol.rocketmq.wire.StatusException;
import io.althing.protocol.rocketmq.wire.Statuses;
import io.althing.protocol.rocketmq.wire.WireTimes;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/// Messages by offset, for consumers that keep their own position.
public final class PullRequests {
    private static final int BYTES_MAX = 2 << 20;
    private static final int MESSAGES_MAX = 1_000;
    private static final long POLLING_MILLIS_MAX = 60_000;

    private final ProtocolContext context;
    private final MessagingAccess access;
    private final WaitingCallMetrics waits = new WaitingCallMetrics();

    public PullRequests(ProtocolContext context, MessagingAccess access) {
        this.context = context;
        this.access = access;
        context.waitingCalls().register("rocketmq_pull", waits);
    }

    /// @param scanned with those that the filter leaves out
    private record Page(List<StoredMessage> scanned, long nextOffset) {}

    /// Sends the first page that is not empty, or an empty one at the end of its time.
    private final class Pull implements StreamObserver<Page> {
        private final ClientCall client;
        private final PullMessageRequest request;
        private final ServerCallStreamObserver<PullMessageResponse> call;
        private final String topic;
        private final MessageFilter filter;
        private final WaitingCall<Page> waiting;

        Pull(ClientCall client, PullMessageRequest request, ServerCallStreamObserver<PullMessageResponse> call) {
            this.client = client;
            this.request = request;
            this.call = call;
            this.topic = ResourceNames.topic(request.getMessageQueue().getTopic());
            this.filter = filter(request);
            this.waiting = context.waitingCalls().of(this, waits, () -> {});
            call.setOnCancelHandler(waiting::cancel);
        }

        void start() {
            long waitMillis = Math.clamp(WireTimes.millis(request.getLongPollingTimeout()), 0, POLLING_MILLIS_MAX);
            read(page -> {
                if (!page.scanned().isEmpty() || waitMillis == 0) {
                    waiting.onNext(page);
                    return;
                }
                waiting.setTimeout(waitMillis, () -> waiting.onNext(page));
                waiting.follow(
                        context.member().store().watches(MessagingModule.NUMBER),
                        MessagingReader.changesOfTopic(topic),
                        context.member().store().revision() + 1,
                        _ -> lookAgain());
                // One may have come before the watch.
                lookAgain();
            });
        }

        private void lookAgain() {
            read(page -> {
                if (!page.scanned().isEmpty()) {
                    waiting.onNext(page);
                }
            });
        }

        private void read(Consumer<Page> then) {
            access.read(client.caller(), reader -> {
                        access.checkRead(client.caller(), topic);
                        return page(reader);
                    })
                    .thenAccept(then)
                    .exceptionally(failure -> {
                        waiting.onError(failure);
                        return null;
                    });
        }

        private Page page(MessagingReader reader) {
            int queue = checkQueue(reader, topic, request.getMessageQueue());
            var state =
                    reader.queues(Objects.requireNonNull(reader.topic(topic))).get(queue);
            long offset = request.getOffset();
            if (offset < 0 || offset > state.nextOffset()) {
                throw new StatusException(
                        Code.ILLEGAL_OFFSET,
                        "the queue has the offsets " + state.firstOffset() + " to " + state.nextOffset() + ", not "
                                + offset);
            }
            var messages = reader.messages(
                    topic, queue, offset, Math.clamp(request.getBatchSize(), 1, MESSAGES_MAX), BYTES_MAX);
            return new Page(
                    messages,
                    messages.isEmpty() ? offset : messages.getLast().position().offset() + 1);
        }

        @Override
        public void onNext(Page page) {
            call.onNext(PullMessageResponse.newBuilder().setStatus(Statuses.OK).build());
            for (StoredMessage stored : page.scanned()) {
                if (filter.test(stored.message())) {
                    var system = SystemProperties.newBuilder()
                            .setQueueId(stored.position().queue())
                            .setQueueOffset(stored.position().offset())
                            .setStoreTimestamp(WireTimes.timestamp(stored.storedMillis()));
                    call.onNext(PullMessageResponse.newBuilder()
                            .setMessage(
                                    MessageCodec.write(request.getMessageQueue().getTopic(), stored.message(), system))
                            .build());
                }
            }
            call.onNext(PullMessageResponse.newBuilder()
                    .setNextOffset(page.nextOffset())
                    .build());
        }

        @Override
        public void onError(Throwable cause) {
            call.onNext(PullMessageResponse.newBuilder()
                    .setStatus(Statuses.of(cause))
                    .build());
            call.onCompleted();
        }

        @Override
        public void onCompleted() {
            call.onCompleted();
        }
    }

    private static MessageFilter filter(PullMessageRequest request) {
        try {
            return MessageFilter.parse(ReceiveRequests.filter(request.getFilterExpression()));
        } catch (IllegalArgumentException e) {
            throw new StatusException(Code.ILLEGAL_FILTER_EXPRESSION, String.valueOf(e.getMessage()));
        }
    }

    static int checkQueue(MessagingReader reader, String name, MessageQueue queue) {
        Topic topic = reader.topic(name);
        if (topic == null) {
            throw MessagingErrors.of(Reason.NO_SUCH_TOPIC, name);
        }
        if (queue.getId() < 0 || queue.getId() >= topic.queues()) {
            throw MessagingErrors.of(Reason.NO_SUCH_QUEUE, name);
        }
        return queue.getId();
    }

    /// Ends the call in any case. To be called within the handler itself.
    public void pull(
            ClientCall client, PullMessageRequest request, ServerCallStreamObserver<PullMessageResponse> call) {
        new Pull(client, request, call).start();
    }
}
