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
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.activity.UseType;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.scope.ScopeMemory;
import io.althing.platform.usage.UsageInterceptor;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import io.althing.store.memory.MemoryLease;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Serves one `Messaging.Consume` stream. The client grants credit, which is the number of messages
/// and bytes that it can accept, and the stream takes messages while credit is left. The stream
/// buffers no messages, so a slow consumer costs only the memory of what one request takes, which
/// counts against the response budget.
///
/// Thread-safe: the object's lock guards the mutable fields and the sending side of the stream.
final class ConsumerStream implements StreamObserver<ConsumeRequest> {
    /// How long one request waits for messages. The time is long because each new request costs a
    /// log entry.
    private static final long WAIT_MILLIS = 600_000;

    private static final long EXPIRES_MILLIS = 300_000;
    private static final long SETTLE_AGAIN_MILLIS = 500;

    @Limit(
            of = "attempts to store a consumer's acknowledgements, two a second",
            per = Limit.Per.CONNECTION,
            beyond = "its stream ends")
    private static final int SETTLE_ATTEMPTS_MAX = 60;

    @Limit(
            of = "requests with acknowledgements of one consumer under way",
            per = Limit.Per.CONNECTION,
            beyond = "its stream ends")
    private static final int SETTLEMENTS_MAX = 100;

    /// The estimated memory of a settlement request with the most handles and errors.
    private static final int SETTLEMENT_BYTES = 128 << 10;

    /// The maximum size of the messages that one request takes. A single message is sent even if it
    /// is larger than the client's remaining credit.
    private static final int BYTES_MAX = 4 << 20;

    /// The maximum size of a response while the response budget is too full for larger responses.
    private static final int SMALL_BYTES = 64 << 10;

    private final MessagingAccess access;
    private final ScheduledExecutorService timers;
    private final MemoryLease unsent;
    private final Caller caller;
    private final ServerCallStreamObserver<ConsumeResponse> out;
    private final Consumer<ConsumerStream> ended;
    private final ConsumerLease lease;
    private final RequestActivity activity = UsageInterceptor.currentActivity();
    private final ScopeMemory memory = ScopeMemory.current();

    @GuardedBy("this")
    private @Nullable ConsumeRequest first;

    @GuardedBy("this")
    private @Nullable SettlementBatch unsettled;

    /// The revision that created the group which the consumer has joined; 0 if it is not known yet.
    @GuardedBy("this")
    private long groupRevision;

    @GuardedBy("this")
    private int settlementsUnderWay;

    /// The number of times that the client has withdrawn its credit and has not received a
    /// confirmation yet.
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

    /// Completing this future cancels the request that is currently waiting for messages. Each
    /// request gets a new future, because the future's callbacks keep the delivered messages in
    /// memory.
    @GuardedBy("this")
    private CompletableFuture<Void> abandoned = new CompletableFuture<>();

    ConsumerStream(
            MessagingAccess access,
            ScheduledExecutorService timers,
            MemoryLease unsent,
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
        out.setOnCancelHandler(() -> end(false));
        // Clean up on close too, because an interceptor ends the call when this member loses its leader.
        out.setOnCloseHandler(() -> end(true));
        out.setOnReadyHandler(this::ready);
    }

    @Override
    public void onNext(ConsumeRequest request) {
        if (request.getMoreMessages() < 0) {
            withdrawCredit().complete(null);
        }
        receive(request);
    }

    /// Sets the credit for messages to zero, and returns the future that cancels the waiting
    /// request.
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
            // Do not respond yet. A response would tell the client that it is being served before the cluster has
            // accepted its request.
            first = request;
            activity.open(UseType.FOLLOW, NameKind.TOPIC, Bytes.utf8(request.getTopic()), false);
            activity.open(UseType.FOLLOW, NameKind.GROUP, Bytes.utf8(request.getGroup()), false);
            groupRevision = request.getGroupRevision();
            unsettled = new SettlementBatch(access, request.getTopic(), request.getGroup());
        }
        messages += Math.max(0, request.getMoreMessages());
        bytes += Math.max(0, request.getMoreBytes());
        try {
            settle(unsettled, request.getSettleList());
            // Bypass the connection's write queue. Otherwise a client that also publishes would get its messages
            // only after all its earlier writes.
            WriteSource.runWithoutConnection(this::ready);
        } catch (IllegalArgumentException | RequestException e) {
            fail(e);
        }
    }

    /// Adds settlements, such as acknowledgements, to the batch. While a settlement request is in
    /// flight, further settlements are collected and then sent together.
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

    /// Writes settlements, and retries after temporary failures, which is safe because a repeated
    /// settlement has no effect. If a settlement were lost, its messages would be redelivered, and
    /// later messages with the same order keys would wait until then.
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

    /// Takes more messages if possible. Called when the client has read the previous response or
    /// has granted credit.
    private synchronized void ready() {
        if (first != null) {
            take(first);
        }
    }

    private synchronized void take(ConsumeRequest subscription) {
        if (isOver || !out.isReady()) {
            return;
        }
        unsent.resize(0);
        if (isTaking) {
            return;
        }
        if (withdrawals > 0) {
            int confirmed = withdrawals;
            withdrawals = 0;
            out.onNext(newResponse().setConfirmedWithdrawals(confirmed).build());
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
        var take = new Take(
                subscription.getTopic(),
                subscription.getGroup(),
                subscription.getFilter(),
                messagesMax,
                bytesMax,
                expiresAfter,
                false,
                0,
                false);
        var request = access.hasNativeRules() ? take.asNative(groupRevision) : take;
        Background.logFailure(lease.id()
                .thenCompose(id -> access.takeSeveral(
                        caller,
                        request.waiting(id, true),
                        WAIT_MILLIS,
                        whenAbandoned,
                        () -> joined(subscription.getGroup()),
                        earlier -> deliver(subscription, earlier)))
                .whenComplete((delivery, failure) -> {
                    if (failure == null) {
                        taken(subscription, delivery);
                    } else {
                        fail(failure);
                    }
                }));
    }

    /// Remembers which group the cluster has accepted the consumer for, so that later requests can
    /// neither create that group again nor join its successor.
    private synchronized void joined(String group) {
        if (groupRevision == 0 && access.hasNativeRules()) {
            groupRevision = access.readNow(reader -> reader.groupRevision(group));
        }
    }

    @GuardedBy("this")
    private ConsumeResponse.Builder newResponse() {
        return ConsumeResponse.newBuilder().setGroupRevision(groupRevision);
    }

    /// Returns the size to request, which is reduced if the response budget is nearly full.
    /// Reserves nothing, because most requests wait for a long time and then get only a few
    /// messages.
    private int withinBudget(int wantedBytes) {
        return unsent.fits(wantedBytes) ? wantedBytes : Math.min(wantedBytes, SMALL_BYTES);
    }

    private synchronized void taken(ConsumeRequest subscription, @Nullable Delivery delivery) {
        isTaking = false;
        if (delivery != null) {
            deliver(subscription, delivery);
        }
        take(subscription);
    }

    private synchronized void deliver(ConsumeRequest subscription, Delivery delivery) {
        if (isOver) {
            // The messages go to other consumers when the lease ends.
            return;
        }
        for (Delivery.Received each : delivery.messages()) {
            // Do not go below zero: the client may have withdrawn its credit while this delivery was on its way.
            messages = Math.max(0, messages - 1);
            bytes -= each.message().message().body().length();
        }
        isIdle = false;
        ConsumerGroup group = access.readNow(reader -> Optional.ofNullable(reader.group(subscription.getGroup())))
                .orElse(null);
        var response = newResponse()
                .setIsIsolated(delivery.isIsolated())
                .addAllMessages(MessagingMessages.wire(delivery, access.time()))
                .setHasOneAttempt(group != null && group.maxAttempts() == 1)
                .build();
        unsent.resize(unsent.heldBytes() + response.getSerializedSize());
        out.onNext(response);
        if (out.isReady()) {
            unsent.resize(0);
        }
    }

    /// Sends an empty response as a sign of life, if no messages were sent since the previous call
    /// of this method.
    synchronized void sendProgress() {
        if (isIdle && !isOver && first != null) {
            out.onNext(newResponse().build());
        }
        isIdle = true;
    }

    @Override
    public void onError(Throwable cause) {
        end(false);
    }

    @Override
    public void onCompleted() {
        if (end(false)) {
            out.onCompleted();
        }
    }

    void fail(Throwable failure) {
        RequestException error = RequestErrors.of(failure);
        if (end(MessagingAccess.isTemporary(error))) {
            out.onError(error);
        }
    }

    /// Ends the stream and releases its resources. Returns false if it had already ended.
    ///
    /// @param isByMember whether the cause lies with this member or the cluster. Otherwise the
    ///     consumer counts as crashed if it has left messages unsettled
    private boolean end(boolean isByMember) {
        CompletableFuture<Void> waiting;
        ConsumeRequest subscription;
        synchronized (this) {
            if (isOver) {
                return false;
            }
            isOver = true;
            // Write the client's pending acknowledgements before the lease is revoked, because revoking it
            // redelivers all unsettled messages.
            sendUnsettled();
            waiting = abandoned;
            subscription = first;
        }
        unsent.close();
        if (isByMember && subscription != null && access.hasNativeRules()) {
            lease.closeAfter(id -> access.send(
                    caller, new MessagingOperation.Disconnect(subscription.getTopic(), subscription.getGroup(), id)));
        } else {
            lease.close();
        }
        waiting.complete(null);
        ended.accept(this);
        return true;
    }
}
