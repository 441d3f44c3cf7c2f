package io.althing.protocol.rocketmq.message;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.PullMessageRequest;
import apache.rocketmq.v2.PullMessageResponse;
import apache.rocketmq.v2.SystemProperties;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.filter.MessageFilter;
import io.althing.feature.messaging.state.model.StoredMessage;
import io.althing.node.metrics.WaitingCallMetrics;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.concurrent.Background;
import io.althing.platform.usage.UsageInterceptor;
import io.althing.platform.waiting.WaitingCall;
import io.althing.protocol.rocketmq.client.ClientCall;
import io.althing.protocol.rocketmq.wire.CountedFailures;
import io.althing.protocol.rocketmq.wire.MessageCodec;
import io.althing.protocol.rocketmq.wire.ResourceNames;
import io.althing.protocol.rocketmq.wire.StatusException;
import io.althing.protocol.rocketmq.wire.Statuses;
import io.althing.protocol.rocketmq.wire.WireTimes;
import io.althing.store.data.Bytes;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;

/// Handles pull requests, which read messages by offset, for consumers that track their own
/// position.
public final class PullRequests {
    private static final int BYTES_MAX = 2 << 20;
    private static final int MESSAGES_MAX = 1_000;
    private static final long POLLING_MILLIS_MAX = 60_000;

    private final ProtocolContext context;
    private final MessagingAccess access;
    private final CountedFailures failures;
    private final WaitingCallMetrics waits = new WaitingCallMetrics();

    public PullRequests(ProtocolContext context, MessagingAccess access, CountedFailures failures) {
        this.failures = failures;
        this.context = context;
        this.access = access;
        context.waitingCalls().register("rocketmq_pull", waits);
    }

    /// The messages that one read has found, and the offset at which to continue.
    ///
    /// @param scanned all messages that were read, including those that the filter rejects
    private record Page(List<StoredMessage> scanned, long nextOffset) {}

    /// One pull request. It responds with the first page that is not empty, or with an empty page
    /// when its wait times out.
    private final class Pull implements StreamObserver<Page> {
        private final ClientCall client;
        private final PullMessageRequest request;
        private final ServerCallStreamObserver<PullMessageResponse> call;
        private final String topic;
        private final MessageFilter filter;
        private final WaitingCall<Page> waiting;
        private final RequestActivity activity = UsageInterceptor.currentActivity();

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
            activity.client().application(request.getGroup().getName());
            activity.polls(NameKind.TOPIC, Bytes.utf8(topic), false);
            try {
                activity.polls(NameKind.GROUP, ResourceNames.group(request.getGroup()), false);
            } catch (StatusException _) {
                // A pull needs no valid group.
            }
            long waitMillis = Math.clamp(WireTimes.millis(request.getLongPollingTimeout()), 0, POLLING_MILLIS_MAX);
            Background.logFailure(access.read(client.caller(), MessagingAccess.toRead(topic), this::page)
                    .whenComplete((page, failure) -> {
                        if (failure != null) {
                            waiting.onError(failure);
                        } else if (!page.scanned().isEmpty() || waitMillis == 0) {
                            waiting.onNext(page);
                        } else {
                            waiting.setTimeout(waitMillis, () -> waiting.onNext(page));
                            var changes = MessagingReader.changesOfQueue(
                                    topic, request.getMessageQueue().getId());
                            access.observe(waiting, client.caller(), topic, changes, this::page, this::receive);
                        }
                    }));
        }

        private void receive(Page page) {
            if (!page.scanned().isEmpty()) {
                waiting.onNext(page);
            }
        }

        private Page page(MessagingReader reader) {
            int queue = request.getMessageQueue().getId();
            reader.requireQueue(topic, queue);
            var state = reader.queue(topic, queue);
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
                    .setStatus(failures.statusOf(cause, activity))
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

    /// Serves a pull request, and completes the call on success and on failure. Call this in the
    /// gRPC handler itself.
    public void pull(
            ClientCall client, PullMessageRequest request, ServerCallStreamObserver<PullMessageResponse> call) {
        new Pull(client, request, call).start();
    }
}
