package io.althing.feature.messaging.service.nativeapi;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.api.v1.ConsumeRequest;
import io.althing.api.v1.ConsumeResponse;
import io.althing.api.v1.Settlement;
import io.althing.feature.messaging.service.ConsumerLease;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingOperation.Take;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.node.Outcome;
import io.althing.node.WriteSource;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.expansion.CallMemory;
import io.althing.platform.grpc.ResponseBudget;
import io.althing.store.auth.Caller;
import io.althing.store.data.Limit;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One call of `Messaging.Consume`. It asks for messages while the client has credit for them, and keeps
/// none: a slow consumer costs the memory of one response here, which counts against the budget.
///
/// Its lock guards the fields that change, and the sending side of the stream.
final class ConsumerStream implements StreamObserver<ConsumeRequest> {
    /// A new request when this one ends costs a log entry.
    private static final long WAIT_MILLIS = 600_000;

    private static final long EXPIRES_MILLIS = 300_000;
    private static final long SETTLE_AGAIN_MILLIS = 500;

    @Limit(of = "attempts to store a consumer's acknowledgements, two a second", beyond = "its stream ends")
    private static final int SETTLE_ATTEMPTS_MAX = 60;

    @Limit(of = "requests with acknowledgements of one consumer under way", beyond = "its stream ends")
    private static final int SETTLEMENTS_MAX = 100;

    /// An estimate of the memory of a request with the most handles.
    private static final int SETTLEMENT_BYTES = 64 << 10;

    /// The body of a message that is larger than the credit has been granted, too.
    private static final int BYTES_MAX = 4 << 20;

    /// The size of a response while the budget has no space for larger ones.
    private static final int SMALL_BYTES = 64 << 10;

    private final MessagingAccess access;
    private final ScheduledExecutorService timers;
    private final ResponseBudget.Reservation unsent;
    private final Caller caller;
    private final ServerCallStreamObserver<ConsumeResponse> out;
    private final Consumer<ConsumerStream> ended;
    private final ConsumerLease lease;
    private final CallMemory memory = CallMemory.current();

    @GuardedBy("this")
    private @Nullable ConsumeRequest first;

    @GuardedBy("this")
    private @Nullable SettlementBatch unsettled;

    @GuardedBy("this")
    private int settlementsUnderWay;
    /// Those that are not confirmed yet.
    @GuardedBy("this")
    private int withdrawals;

    @GuardedBy("this")
    private long messages;

    @GuardedBy("this")
    private long bytes;

    @GuardedBy("this")
    private boolean isTaking;

    @GuardedBy("this")
    private boolean isIdle;

    @GuardedBy("this")
    private boolean isOver;

    /// Ends the request that waits for messages now. Each has its own: it refers to the messages that came.
    @GuardedBy("this")
    private CompletableFuture<Void> abandoned = new CompletableFuture<>();

    ConsumerStream(
            MessagingAccess access,
            ScheduledExecutorService timers,
            ResponseBudget.Reservation unsent,
            Caller caller,
            ServerCallStreamObserver<ConsumeResponse> out,
            Consumer<ConsumerStream> ended) {
        this.access = access;
        this.timers = timers;
        this.unsent = unsent;
        this.caller = caller;
        this.out = out;
        this.ended = ended;
        this.lease = access.consumers().newLease();
        out.setOnCancelHandler(this::end);
        // An interceptor can end the call, too: when this member has lost its leader.
        out.setOnCloseHandler(this::end);
        out.setOnReadyHandler(this::ready);
    }

    @Override
    public void onNext(ConsumeRequest request) {
        if (request.getMoreMessages() < 0) {
            withdrawCredit().complete(null);
        }
        receive(request);
    }

    /// Returns what ends the request that waits for messages.
    private synchronized CompletableFuture<Void> withdrawCredit() {
        messages = 0;
        withdrawals++;
        return abandoned;
    }

    private synchronized void receive(ConsumeRequest request) {
        if (isOver) {
            return;
        }
        if (first == null || unsettled == null) {
            // Without a response: one would tell the client that it is served, before the cluster has decided.
            first = request;
            unsettled = new SettlementBatch(request.getTopic(), request.getGroup());
        }
        messages += Math.max(0, request.getMoreMessages());
        bytes += Math.max(0, request.getMoreBytes());
        try {
            settle(unsettled, request.getSettleList());
            // A program that also sends would get its messages only after all that it has sent.
            WriteSource.runWithoutConnection(this::ready);
        } catch (IllegalArgumentException | RequestException e) {
            fail(e);
        }
    }

    /// Settlements that arrive while a request is under way wait for its end, and are sent together.
    @GuardedBy("this")
    private void settle(SettlementBatch batch, List<Settlement> settlements) {
        for (Settlement settlement : settlements) {
            if (!batch.fits(settlement)) {
                if (settlementsUnderWay >= SETTLEMENTS_MAX) {
                    throw RequestErrors.of(Outcome.Reason.OVERLOADED);
                }
                sendUnsettled();
            }
            batch.add(settlement);
        }
        if (settlementsUnderWay == 0) {
            sendUnsettled();
        }
    }

    @GuardedBy("this")
    private void sendUnsettled() {
        if (unsettled != null && !unsettled.isEmpty()) {
            settlementsUnderWay++;
            memory.hold(SETTLEMENT_BYTES);
            send(unsettled.drain(), 1);
        }
    }

    /// If it was lost, the messages would be delivered again, and those behind them with the same order keys
    /// would wait until then. A repeated one has no effect.
    private void send(MessagingOperation[] settlements, int attempt) {
        Background.logFailure(access.send(caller, settlements).whenComplete((_, failure) -> {
            if (failure == null) {
                settled();
            } else if (attempt == SETTLE_ATTEMPTS_MAX || !MessagingAccess.isTemporary(RequestErrors.of(failure))) {
                fail(failure);
            } else if (!isOver()) {
                Background.schedule(
                        timers, () -> send(settlements, attempt + 1), SETTLE_AGAIN_MILLIS, TimeUnit.MILLISECONDS);
            }
        }));
    }

    private synchronized void settled() {
        settlementsUnderWay--;
        memory.hold(-SETTLEMENT_BYTES);
        sendUnsettled();
    }

    private synchronized boolean isOver() {
        return isOver;
    }

    /// The client has read what was sent, or has given credit.
    private synchronized void ready() {
        if (first != null) {
            take(first);
        }
    }

    private synchronized void take(ConsumeRequest subscription) {
        if (isOver || isTaking || !out.isReady()) {
            return;
        }
        unsent.resize(0);
        if (withdrawals > 0) {
            int confirmed = withdrawals;
            withdrawals = 0;
            out.onNext(ConsumeResponse.newBuilder()
                    .setConfirmedWithdrawals(confirmed)
                    .build());
        }
        if (messages <= 0 || bytes <= 0) {
            return;
        }
        isTaking = true;
        var whenAbandoned = new CompletableFuture<Void>();
        abandoned = whenAbandoned;
        int messagesMax = (int) Math.min(messages, Take.MESSAGES_MAX);
        int bytesMax = withinBudget((int) Math.min(bytes, BYTES_MAX));
        long expiresAfter = MessagingMessages.expiresAfterMillis(subscription.getExpiresAfterMillis(), EXPIRES_MILLIS);
        Background.logFailure(lease.id()
                .thenCompose(id -> access.take(
                        caller,
                        new Take(
                                subscription.getTopic(),
                                subscription.getGroup(),
                                subscription.getFilter(),
                                messagesMax,
                                bytesMax,
                                expiresAfter,
                                true,
                                id,
                                true),
                        WAIT_MILLIS,
                        whenAbandoned))
                .whenComplete((delivery, failure) -> {
                    if (failure == null) {
                        taken(subscription, delivery);
                    } else {
                        fail(failure);
                    }
                }));
    }

    /// Keeps no reservation: most requests wait for long, and then get a few messages.
    private int withinBudget(int wantedBytes) {
        return unsent.fits(wantedBytes) ? wantedBytes : Math.min(wantedBytes, SMALL_BYTES);
    }

    private synchronized void taken(ConsumeRequest subscription, @Nullable Delivery delivery) {
        isTaking = false;
        if (isOver) {
            // The end of the lease gives the messages to others.
            return;
        }
        if (delivery != null) {
            for (Delivery.Received each : delivery.messages()) {
                // The credit may have been withdrawn meanwhile.
                messages = Math.max(0, messages - 1);
                bytes -= each.message().message().body().length();
            }
            isIdle = false;
            ConsumerGroup group = access.readNow(reader -> Optional.ofNullable(reader.group(subscription.getGroup())))
                    .orElse(null);
            var response = ConsumeResponse.newBuilder()
                    .addAllMessages(MessagingMessages.wire(delivery))
                    .setHasOneAttempt(group != null && group.maxAttempts() == 1)
                    .build();
            unsent.resize(response.getSerializedSize());
            out.onNext(response);
        }
        take(subscription);
    }

    /// Sends an empty response if nothing was sent since the last call.
    synchronized void sendProgress() {
        if (isIdle && !isOver && first != null) {
            out.onNext(ConsumeResponse.getDefaultInstance());
        }
        isIdle = true;
    }

    @Override
    public void onError(Throwable cause) {
        end();
    }

    @Override
    public void onCompleted() {
        if (end()) {
            out.onCompleted();
        }
    }

    void fail(Throwable failure) {
        if (end()) {
            out.onError(RequestErrors.of(failure));
        }
    }

    /// Returns whether the stream had not ended before.
    private boolean end() {
        CompletableFuture<Void> waiting;
        synchronized (this) {
            if (isOver) {
                return false;
            }
            isOver = true;
            // Before the end of the lease, which delivers all unsettled messages again.
            sendUnsettled();
            waiting = abandoned;
        }
        unsent.close();
        lease.close();
        waiting.complete(null);
        ended.accept(this);
        return true;
    }
}
