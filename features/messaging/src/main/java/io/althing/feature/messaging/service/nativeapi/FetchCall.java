package io.althing.feature.messaging.service.nativeapi;

import io.althing.api.v1.FetchRequest;
import io.althing.api.v1.FetchResponse;
import io.althing.api.v1.ReceivedMessage;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.model.StoredMessage;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.scope.ScopeMemory;
import io.althing.platform.waiting.WaitingCall;
import io.althing.store.auth.Caller;
import io.althing.store.data.Limit;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// Serves one `Messaging.Fetch` call, which reads the messages of a queue by offset. A fetch
/// changes nothing, so its wait is local to this member and needs no log entry.
final class FetchCall {
    @Limit(
            of = "wait for messages in one call",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.MILLISECONDS,
            beyond = "the call returns earlier")
    static final int WAIT_MILLIS_MAX = 60_000;

    private static final int MESSAGES = 500;

    @Limit(of = "messages in one fetch", per = Limit.Per.REQUEST, beyond = "the response is shorter")
    private static final int MESSAGES_MAX = 1_000;

    private static final int BYTES = 1 << 20;

    @Limit(
            of = "messages in one fetch",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES,
            beyond = "the response is shorter")
    private static final int BYTES_MAX = 4 << 20;

    /// The estimated memory overhead of one message.
    private static final long MESSAGE_BYTES = 256;

    private final MessagingAccess access;
    private final Caller caller;
    private final FetchRequest request;
    private final WaitingCall<FetchResponse> call;

    private final ScopeMemory memory = ScopeMemory.current();
    private final AtomicLong latestBytes = new AtomicLong();

    /// The messages found so far, which are returned if the wait times out.
    private volatile List<ReceivedMessage> latest = List.of();

    FetchCall(MessagingAccess access, Caller caller, FetchRequest request, WaitingCall<FetchResponse> call) {
        this.access = access;
        this.caller = caller;
        this.request = request;
        this.call = call;
    }

    /// The result of one read of the queue.
    ///
    /// @param isEnough whether to respond now instead of waiting for more messages
    private record Found(List<ReceivedMessage> messages, boolean isEnough) {}

    void start() {
        String topic = request.getTopic();
        Background.logFailure(access.read(caller, MessagingAccess.toRead(topic), reader -> {
                    reader.requireQueue(topic, request.getQueue());
                    return find(reader);
                })
                .whenComplete((found, failure) -> {
                    if (failure != null) {
                        call.onError(RequestErrors.of(failure));
                    } else if (found.isEnough() || request.getWaitMillis() <= 0) {
                        respond(found.messages());
                    } else {
                        keep(found);
                        var changes = MessagingReader.changesOfQueue(topic, request.getQueue());
                        access.observe(call, caller, topic, changes, this::find, this::receive);
                        call.setTimeout(Math.min(request.getWaitMillis(), WAIT_MILLIS_MAX), () -> respond(latest));
                    }
                }));
    }

    private void receive(Found found) {
        keep(found);
        if (found.isEnough()) {
            respond(found.messages());
        }
    }

    private void keep(Found found) {
        latest = found.messages();
        long bytes = found.messages().stream()
                .mapToLong(each -> MESSAGE_BYTES + each.getSerializedSize())
                .sum();
        memory.hold(bytes - latestBytes.getAndSet(bytes));
    }

    private Found find(MessagingReader reader) {
        int countMax = request.getMaxMessages() == 0 ? MESSAGES : Math.clamp(request.getMaxMessages(), 1, MESSAGES_MAX);
        int bytesMax = request.getMaxBytes() == 0 ? BYTES : Math.clamp(request.getMaxBytes(), 1, BYTES_MAX);
        long offset = Math.max(0, request.getOffset());
        var messages = reader.messages(request.getTopic(), request.getQueue(), offset, countMax, bytesMax);
        boolean isEnough = !messages.isEmpty()
                && (messages.size() == countMax
                        || bodyBytes(messages) >= request.getMinBytes()
                        || hasMore(reader, messages.getLast()));
        return new Found(MessagingMessages.wire(reader, request.getTopic(), messages), isEnough);
    }

    private static long bodyBytes(List<StoredMessage> messages) {
        return messages.stream()
                .mapToLong(each -> each.message().body().length())
                .sum();
    }

    /// Returns whether the queue has a message after `last`, which means that the response is full.
    private boolean hasMore(MessagingReader reader, StoredMessage last) {
        return reader.hasMessages(
                request.getTopic(), request.getQueue(), last.position().offset() + 1);
    }

    private void respond(List<ReceivedMessage> messages) {
        var response = FetchResponse.newBuilder()
                .setNextOffset(
                        messages.isEmpty()
                                ? request.getOffset()
                                : messages.getLast().getPosition().getOffset() + 1);
        call.onNext(response.addAllMessages(messages).build());
    }
}
