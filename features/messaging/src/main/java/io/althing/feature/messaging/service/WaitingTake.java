package io.althing.feature.messaging.service;

import io.althing.feature.messaging.state.MessagingOperation.StopWaiting;
import io.althing.feature.messaging.state.MessagingOperation.Take;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.MessagingResponse.Taken;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.node.metrics.WaitingCallMetrics;
import io.althing.platform.ProtocolContext;
import io.althing.platform.concurrent.Background;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.waiting.WaitingCall;
import io.althing.store.auth.Caller;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// A request for messages that waits until messages arrive. The state machine assigns messages to
/// the request in the same log entry that stores them, so this class only has to watch for that
/// assignment.
final class WaitingTake {
    private final MessagingAccess access;
    private final Caller caller;
    private final Take take;
    private final WaitingCall<Optional<Delivery>> call;
    private final CompletableFuture<@Nullable Delivery> result = new CompletableFuture<>();

    /// Whether it is decided how the wait ends: either the delivery goes to the client, or it is
    /// given back. It must never be both, or two consumers would get the same messages.
    private final AtomicBoolean isDecided = new AtomicBoolean();

    WaitingTake(
            ProtocolContext context,
            MessagingAccess access,
            Caller caller,
            Take take,
            WaitingCallMetrics waitingCallMetrics) {
        this.access = access;
        this.caller = caller;
        this.take = take;
        this.call = context.waitingCalls().of(new Response(result), waitingCallMetrics, () -> {});
    }

    private record Response(CompletableFuture<@Nullable Delivery> result)
            implements StreamObserver<Optional<Delivery>> {
        @Override
        public void onNext(Optional<Delivery> delivery) {
            result.complete(delivery.orElse(null));
        }

        @Override
        public void onError(Throwable cause) {
            result.completeExceptionally(cause);
        }

        @Override
        public void onCompleted() {}
    }

    /// Sends the request, and returns its delivery, or null if no messages arrive in time.
    ///
    /// @param waitMillis the longest time to wait; 0 to return at once
    CompletableFuture<@Nullable Delivery> start(long waitMillis, CompletableFuture<?> abandoned) {
        Background.logFailure(access.send(caller, Taken.class, take).whenComplete((taken, failure) -> {
            if (failure != null) {
                var error = RequestErrors.of(failure);
                call.onError(error);
                if (error.kind() == ErrorKind.UNAVAILABLE && !error.isNotExecuted()) {
                    // The outcome is unknown: the request may have been executed, or may still be. Cancel it now
                    // and again later.
                    Background.logFailure(access.send(caller, stopWaiting()));
                    access.consumers().giveBackLater(caller, stopWaiting());
                }
            } else if (taken.delivery() != null || waitMillis <= 0) {
                call.onNext(Optional.ofNullable(taken.delivery()));
            } else {
                await(waitMillis, abandoned);
            }
        }));
        return result;
    }

    private StopWaiting stopWaiting() {
        return new StopWaiting(take.topic(), take.group(), take.id());
    }

    private void await(long waitMillis, CompletableFuture<?> abandoned) {
        access.observe(
                call,
                caller,
                take.topic(),
                MessagingReader.changesOfWaiting(take.topic(), take.group(), take.id()),
                this::outcome,
                this::receive);
        call.setTimeout(waitMillis, this::stop);
        Background.logFailure(abandoned.whenComplete((_, _) -> stop()));
        // If the call fails or the member stops, give back any messages that have arrived. Do so as the member,
        // because the caller may have lost its permission.
        Background.logFailure(result.whenComplete((_, failure) -> {
            if (failure != null) {
                Background.logFailure(access.consumers().giveBack(ControllerContext.MEMBER, stopWaiting()));
            }
        }));
    }

    /// The current state of the request: its delivery, if there is one, and whether it is still
    /// waiting.
    private record Outcome(Optional<Delivery> delivery, boolean isWaiting) {}

    private Outcome outcome(MessagingReader reader) {
        return new Outcome(
                Optional.ofNullable(reader.delivery(take.topic(), take.group(), take.id())),
                reader.isWaiting(take.topic(), take.group(), take.id()));
    }

    private void receive(Outcome outcome) {
        if ((outcome.delivery().isPresent() || !outcome.isWaiting()) && isDecided.compareAndSet(false, true)) {
            // An empty outcome means that the lease has ended. The client then asks again.
            call.onNext(outcome.delivery());
        }
    }

    /// Ends the wait. Messages that arrived at the last moment are given back.
    private void stop() {
        if (!call.isOver() && isDecided.compareAndSet(false, true)) {
            Background.logFailure(access.send(caller, stopWaiting()).whenComplete((_, failure) -> {
                if (failure == null) {
                    call.onNext(Optional.empty());
                } else {
                    call.onError(RequestErrors.of(failure));
                }
            }));
        }
    }
}
