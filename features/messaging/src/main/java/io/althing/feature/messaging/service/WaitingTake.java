package io.althing.feature.messaging.service;

import com.google.errorprone.annotations.concurrent.GuardedBy;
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
import io.althing.platform.waiting.FutureResponse;
import io.althing.platform.waiting.WaitingCall;
import io.althing.store.auth.Caller;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A request for messages that waits until messages arrive. The state machine assigns messages to
/// the request in the same log entry that stores them, so this class only has to watch for that
/// assignment. A request can get several deliveries; see [Take#moreDeliveries].
final class WaitingTake {
    private final MessagingAccess access;
    private final Caller caller;
    private final Take take;
    private final WaitingCall<Optional<Delivery>> call;
    private final CompletableFuture<@Nullable Delivery> result = new CompletableFuture<>();

    /// Receives the deliveries before the last one.
    private final Consumer<Delivery> earlier;

    /// Whether it is decided how the wait ends: either the remaining deliveries go to the client,
    /// or they are given back. It must never be both, or two consumers would get the same messages.
    @GuardedBy("this")
    private boolean isDecided;

    /// The number of the request's first deliveries that went to [#earlier] or have expired.
    @GuardedBy("this")
    private int received;

    /// Completes when [#earlier] has got the deliveries that [#received] counts.
    @GuardedBy("this")
    private CompletableFuture<?> passedOn = CompletableFuture.completedFuture(true);

    WaitingTake(
            ProtocolContext context,
            MessagingAccess access,
            Caller caller,
            Take take,
            WaitingCallMetrics waitingCallMetrics,
            Consumer<Delivery> earlier) {
        this.access = access;
        this.caller = caller;
        this.take = take;
        this.earlier = earlier;
        var response = new FutureResponse<Optional<Delivery>, @Nullable Delivery>(result, found -> found.orElse(null));
        this.call = context.waitingCalls().of(response, waitingCallMetrics, () -> {});
    }

    /// Sends the request, and returns its last delivery, or null if no messages arrive in time.
    ///
    /// @param waitMillis the longest time to wait; 0 to return at once
    CompletableFuture<@Nullable Delivery> start(long waitMillis, CompletableFuture<?> abandoned) {
        return start(waitMillis, abandoned, () -> {});
    }

    /// @param accepted runs when the cluster has accepted the request, before any delivery
    CompletableFuture<@Nullable Delivery> start(long waitMillis, CompletableFuture<?> abandoned, Runnable accepted) {
        Background.logFailure(access.send(caller, Taken.class, take).whenComplete((taken, failure) -> {
            if (failure == null) {
                accepted.run();
            }
            if (failure != null) {
                var error = RequestErrors.of(failure);
                call.onError(error);
                if (error.kind() == ErrorKind.UNAVAILABLE && !error.isNotExecuted()) {
                    // The outcome is unknown: the request may have been executed, or may still be. Cancel it now
                    // and again later.
                    Background.logFailure(access.send(caller, stopWaiting()));
                    access.consumers().giveBackLater(caller, stopWaiting());
                }
            } else if (taken.waiting() == 0) {
                call.onNext(Optional.ofNullable(taken.delivery()));
            } else {
                if (taken.delivery() instanceof Delivery first) {
                    receive(new Outcome(List.of(first), true));
                }
                await(waitMillis, abandoned);
            }
        }));
        return result;
    }

    private synchronized StopWaiting stopWaiting() {
        return take.stop(received);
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
                synchronized (this) {
                    isDecided = true;
                }
                Background.logFailure(access.consumers().giveBack(ControllerContext.MEMBER, stopWaiting()));
            }
        }));
    }

    /// The current state of the request: its new deliveries, and whether it is still waiting.
    private record Outcome(List<Delivery> deliveries, boolean isWaiting) {}

    private Outcome outcome(MessagingReader reader) {
        return new Outcome(
                reader.deliveryIds(stopWaiting()).stream()
                        .map(id -> Objects.requireNonNull(reader.delivery(take.topic(), take.group(), id)))
                        .toList(),
                reader.isWaiting(take.topic(), take.group(), take.id()));
    }

    /// Passes new deliveries on. Calls never overlap.
    private void receive(Outcome outcome) {
        List<Delivery> all = outcome.deliveries();
        boolean hasLast = !outcome.isWaiting() && !all.isEmpty();
        List<Delivery> before = hasLast ? all.subList(0, all.size() - 1) : all;
        var done = new CompletableFuture<Void>();
        synchronized (this) {
            if (isDecided) {
                return;
            }
            isDecided = !outcome.isWaiting();
            passedOn = done;
            if (!before.isEmpty()) {
                received = (int) (before.getLast().id() - take.id()) + 1;
            }
        }
        try {
            before.forEach(earlier);
        } finally {
            done.complete(null);
        }
        if (!outcome.isWaiting()) {
            // An end without a delivery means that the cluster has cancelled the request. The client then asks again.
            call.onNext(hasLast ? Optional.of(all.getLast()) : Optional.empty());
        }
    }

    /// Lets no further delivery go to the client. Returns null if the end was already decided, and
    /// otherwise a future that completes when the client has got the earlier deliveries.
    private synchronized @Nullable CompletableFuture<?> decide() {
        boolean wasDecided = isDecided;
        isDecided = true;
        return wasDecided ? null : passedOn;
    }

    /// Ends the wait. Messages that arrived at the last moment are given back.
    private void stop() {
        if (!call.isOver() && decide() instanceof CompletableFuture<?> passed) {
            Background.logFailure(passed.thenCompose(_ -> access.send(caller, stopWaiting()))
                    .whenComplete((_, failure) -> {
                        if (failure == null) {
                            call.onNext(Optional.empty());
                        } else {
                            call.onError(RequestErrors.of(failure));
                        }
                    }));
        }
    }
}
