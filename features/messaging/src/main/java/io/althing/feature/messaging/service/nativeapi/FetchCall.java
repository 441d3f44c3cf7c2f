package io.althing.feature.messaging.service.nativeapi;

import io.althing.api.v1.FetchRequest;
import io.althing.api.v1.FetchResponse;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.service.MessagingErrors;
import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.MessagingResponse.Reason;
import io.althing.feature.messaging.state.model.StoredMessage;
import io.althing.platform.ProtocolContext;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.platform.waiting.WaitingCall;
import io.althing.store.auth.Caller;
import java.util.List;

/// One call of `Messaging.Fetch`. It changes nothing, so it waits only at this member.
final class FetchCall {
    private static final int MESSAGES = 500;
    private static final int MESSAGES_MAX = 1_000;
    private static final int BYTES = 1 << 20;
    private static final int BYTES_MAX = 4 << 20;
    private static final int WAIT_MILLIS_MAX = 60_000;

    private final ProtocolContext context;
    private final MessagingAccess access;
    private final Caller caller;
    private final FetchRequest request;
    private final WaitingCall<FetchResponse> call;

    FetchCall(
            ProtocolContext context,
            MessagingAccess access,
            Caller caller,
            FetchRequest request,
            WaitingCall<FetchResponse> call) {
        this.context = context;
        this.access = access;
        this.caller = caller;
        this.request = request;
        this.call = call;
    }

    /// @param isEnough whether the client need not wait for more
    private record Found(List<StoredMessage> messages, boolean isEnough, long revision) {}

    void start() {
        access.read(caller, reader -> {
                    access.checkRead(caller, request.getTopic());
                    var topic = reader.topic(request.getTopic());
                    if (topic == null) {
                        throw MessagingErrors.of(Reason.NO_SUCH_TOPIC, request.getTopic());
                    }
                    if (request.getQueue() < 0 || request.getQueue() >= topic.queues()) {
                        throw MessagingErrors.of(Reason.NO_SUCH_QUEUE, request.getTopic());
                    }
                    return find(reader);
                })
                .whenComplete((found, failure) -> {
                    if (failure != null) {
                        call.onError(GrpcErrors.of(failure));
                    } else if (found.isEnough() || request.getWaitMillis() <= 0) {
                        respond(found);
                    } else {
                        call.follow(
                                context.member().store().watches(MessagingModule.NUMBER),
                                MessagingReader.changesOfTopic(request.getTopic()),
                                found.revision() + 1,
                                _ -> look(false));
                        call.setTimeout(Math.min(request.getWaitMillis(), WAIT_MILLIS_MAX), () -> look(true));
                    }
                });
    }

    private void look(boolean isLast) {
        access.readOwnState(this::find).whenComplete((found, failure) -> {
            if (failure != null) {
                call.onError(GrpcErrors.of(failure));
            } else if (isLast || found.isEnough()) {
                respond(found);
            }
        });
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
        return new Found(messages, isEnough, reader.revision());
    }

    private static long bodyBytes(List<StoredMessage> messages) {
        return messages.stream()
                .mapToLong(each -> each.message().body().length())
                .sum();
    }

    /// Whether there is a further message, which does not fit into the response.
    private boolean hasMore(MessagingReader reader, StoredMessage last) {
        long next = last.position().offset() + 1;
        return !reader.messages(request.getTopic(), request.getQueue(), next, 1, 1)
                .isEmpty();
    }

    private void respond(Found found) {
        var response = FetchResponse.newBuilder()
                .setNextOffset(
                        found.messages().isEmpty()
                                ? request.getOffset()
                                : found.messages().getLast().position().offset() + 1);
        found.messages().forEach(each -> response.addMessages(MessagingMessages.wire(each)));
        call.onNext(response.build());
    }
}
