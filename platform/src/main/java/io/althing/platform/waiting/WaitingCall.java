package io.althing.platform.waiting;

import io.althing.node.metrics.WaitingCallMetrics;
import io.althing.platform.error.RequestErrors;
import io.althing.store.data.KeyRange;
import io.althing.store.watch.StoreWatcher.PollResult;
import io.althing.store.watch.WatchHub;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A call that has one response and may have to wait for it. It ends once, with the first of these:
/// the change that it waits for, its timeout, a client that cancels, a stop of the member. It then
/// releases what it holds. Any thread.
public final class WaitingCall<A> implements StreamObserver<A> {
    private final WaitingCalls all;
    private final StreamObserver<A> call;
    private final WaitingCallMetrics waitingCallMetrics;
    private final Runnable abandoned;
    private final boolean isMovable;
    private @Nullable Runnable releaseHeld;
    private @Nullable Future<?> timeout;
    private boolean isWaiting;
    private long sinceNanos;
    private boolean isOver;

    WaitingCall(
            WaitingCalls all,
            StreamObserver<A> call,
            WaitingCallMetrics waitingCallMetrics,
            Runnable abandoned,
            boolean isMovable) {
        this.isMovable = isMovable;
        this.all = all;
        this.call = call;
        this.waitingCallMetrics = waitingCallMetrics;
        this.abandoned = abandoned;
        if (call instanceof ServerCallStreamObserver<A> grpcCall) {
            grpcCall.setOnCancelHandler(this::cancel);
        }
    }

    /// Ends the call without a response, because its client has disconnected. For protocols without
    /// gRPC, which does this by itself.
    public void cancel() {
        if (end(waitingCallMetrics.abandoned)) {
            abandoned.run();
        }
    }

    /// Watches a range and releases what the call held before.
    ///
    /// @param from the first revision of interest
    /// @param each takes events, or that they were compacted; may respond to the call
    public void follow(WatchHub hub, KeyRange range, long from, Consumer<PollResult> each) {
        hold(() -> new WatchSubscription(hub, all.callbackExecutor(), range, from, true, each)::close);
    }

    /// Begins to wait: releases what the call held before, and holds something else until it ends.
    /// Does nothing if the call has ended.
    ///
    /// @param next begins to hold and returns what releases it; may respond to the call
    public synchronized void hold(Supplier<Runnable> next) {
        if (releaseHeld != null) {
            releaseHeld.run();
            releaseHeld = null;
        }
        if (!isOver && !isWaiting) {
            isWaiting = true;
            sinceNanos = System.nanoTime();
            waitingCallMetrics.waiting.increment();
            all.begin(this);
        }
        if (!isOver) {
            Runnable held = next.get();
            if (isOver) {
                held.run();
            } else {
                releaseHeld = held;
            }
        }
    }

    /// @param millis 0 or below for no timeout
    /// @param expired runs then, unless the call has ended; responds to the call
    public synchronized void setTimeout(long millis, Runnable expired) {
        if (isOver || millis <= 0) {
            return;
        }
        try {
            timeout = all.timers().schedule(expired, millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException _) {
            onError(RequestErrors.serverStopped());
        }
    }

    boolean isMovable() {
        return isMovable;
    }

    public synchronized boolean isOver() {
        return isOver;
    }

    /// Sends the response, unless the call has ended.
    @Override
    public void onNext(A answer) {
        if (!end(waitingCallMetrics.answered)) {
            return;
        }
        call.onNext(answer);
        call.onCompleted();
        if (call instanceof ServerCallStreamObserver<A> grpcCall && grpcCall.isCancelled()) {
            abandoned.run();
        }
    }

    @Override
    public void onError(Throwable cause) {
        if (end(waitingCallMetrics.failed)) {
            call.onError(cause);
        }
    }

    /// Does nothing: the response completes the call.
    @Override
    public void onCompleted() {}

    /// Returns whether the call had not ended before, and now needs its response.
    ///
    /// @param outcome counts how it ends, if it waited
    private synchronized boolean end(LongAdder outcome) {
        if (isOver) {
            return false;
        }
        isOver = true;
        if (releaseHeld != null) {
            releaseHeld.run();
            releaseHeld = null;
        }
        if (timeout != null) {
            timeout.cancel(false);
        }
        if (isWaiting) {
            all.end(this);
            waitingCallMetrics.waiting.decrement();
            outcome.increment();
            if (outcome.equals(waitingCallMetrics.answered)) {
                waitingCallMetrics.seconds.observe(System.nanoTime() - sinceNanos);
            }
        }
        return true;
    }
}
