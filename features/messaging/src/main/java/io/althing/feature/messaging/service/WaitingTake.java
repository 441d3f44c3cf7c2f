package io.althing.feature.messaging.service;

import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation.StopWaiting;
import io.althing.feature.messaging.state.MessagingOperation.Take;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.MessagingResponse.Taken;
import io.althing.feature.messaging.state.model.Delivery;
import io.althing.node.metrics.WaitingCallMetrics;
import io.althing.platform.ProtocolContext;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.platform.waiting.WaitingCall;
import io.althing.store.auth.Caller;
import io.althing.store.watch.StoreWatcher.PollResult;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// A request for messages that waits until there are some. The cluster gives them to it with the
/// request that brings them, so this only watches the key of the delivery.
final class WaitingTake {
    private final ProtocolContext context;
    private final MessagingAccess access;
    private final Caller caller;
    private final Take take;
    private final WaitingCall<Optional<Delivery>> call;
    private final CompletableFuture<@Nullable Delivery> result = new CompletableFuture<>();

    /// Whether the wait has ended with what came, or to give that back: never both, or two consumers would
    /// get the same messages.
    private final AtomicBoolean isDecided = new AtomicBoolean();

    WaitingTake(
            ProtocolContext context,
            MessagingAccess access,
            Caller caller,
            Take take,
            WaitingCallMetrics waitingCallMetrics) {
        this.context = context;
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

    /// @param waitMillis 0 not to wait
    CompletableFuture<@Nullable Delivery> start(long waitMillis, CompletableFuture<?> abandoned) {
        access.send(caller, Taken.class, take).whenComplete((taken, failure) -> {
            if (failure != null) {
                var error = GrpcErrors.of(failure);
                call.onError(error);
                if (error.getStatus().getCode() == Status.Code.UNAVAILABLE && !GrpcErrors.isNotExecuted(error)) {
                    // It may have been executed, or will be.
                    access.send(caller, stopWaiting());
                    access.giveBackLater(caller, stopWaiting());
                }
            } else if (taken.delivery() != null || waitMillis <= 0) {
                call.onNext(Optional.ofNullable(taken.delivery()));
            } else {
                await(waitMillis, abandoned);
            }
        });
        return result;
    }

    private StopWaiting stopWaiting() {
        return new StopWaiting(take.topic(), take.group(), take.id());
    }

    private void await(long waitMillis, CompletableFuture<?> abandoned) {
        follow();
        call.setTimeout(waitMillis, this::stop);
        abandoned.whenComplete((_, _) -> stop());
        // The member stops, or the call failed: the messages that may have come are for others.
        result.whenComplete((_, failure) -> {
            if (failure != null) {
                access.giveBack(caller, stopWaiting());
            }
        });
    }

    private void follow() {
        var store = context.member().store();
        call.follow(
                store.watches(MessagingModule.NUMBER),
                MessagingReader.changesOfWaiting(take.topic(), take.group(), take.id()),
                store.revision() + 1,
                events -> {
                    if (events instanceof PollResult.Compacted) {
                        follow();
                    } else {
                        look();
                    }
                });
        // It may have ended before.
        look();
    }

    /// What became of the request.
    private record Outcome(Optional<Delivery> delivery, boolean isWaiting) {}

    private void look() {
        access.readOwnState(reader -> new Outcome(
                        Optional.ofNullable(reader.delivery(take.topic(), take.group(), take.id())),
                        reader.isWaiting(take.topic(), take.group(), take.id())))
                .whenComplete((outcome, failure) -> {
                    if (failure != null) {
                        call.onError(GrpcErrors.of(failure));
                    } else if ((outcome.delivery().isPresent() || !outcome.isWaiting())
                            && isDecided.compareAndSet(false, true)) {
                        // Without a delivery, the lease has ended: the client asks again.
                        call.onNext(outcome.delivery());
                    }
                });
    }

    /// Ends the wait. What came in the last moment is given back.
    private void stop() {
        if (!call.isOver() && isDecided.compareAndSet(false, true)) {
            access.send(caller, stopWaiting()).whenComplete((_, failure) -> {
                if (failure == null) {
                    call.onNext(Optional.empty());
                } else {
                    call.onError(GrpcErrors.of(failure));
                }
            });
        }
    }
}
