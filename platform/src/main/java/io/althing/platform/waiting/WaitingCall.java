package io.althing.platform.waiting;

import io.althing.node.metrics.WaitingCallMetrics;
import io.althing.platform.error.RequestErrors;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A call that has a single response and may have to wait for it. The call ends exactly once: with
/// a response or an error, when its client cancels, or when the member shuts down. Its watch and
/// its timeout are then released. Create it with [WaitingCalls#of]. Thread-safe.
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

    /// Ends the call without a response, because its client has disconnected. Protocols without
    /// gRPC must call this; for gRPC calls it happens automatically.
    public void cancel() {
        if (end(waitingCallMetrics.abandoned)) {
            abandoned.run();
        }
    }

    /// Starts to wait on a resource, such as a watch, which is released when the call ends. Any
    /// earlier resource is released first. Does nothing if the call has ended.
    ///
    /// @param next acquires the resource, and returns the action that releases it; it may respond
    ///     to the call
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

    /// Schedules a timeout, which is cancelled when the call ends.
    ///
    /// @param millis the delay; 0 or less for no timeout
    /// @param expired runs on the timer thread after the delay, and must respond to the call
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

    /// Sends the response and completes the call, unless the call has already ended.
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

    /// Does nothing, because [#onNext] already completes the call.
    @Override
    public void onCompleted() {}

    /// Marks the call as ended, and releases its resources. Returns false if it had already ended.
    ///
    /// @param outcome the counter to increment if the call had to wait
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
