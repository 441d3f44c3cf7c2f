package io.althing.client.rpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.MessageLite;
import io.althing.api.mapping.StageFailures;
import io.althing.client.error.OverloadedException;
import io.grpc.MethodDescriptor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Sends writes directly to the leader, without letting one overtake another. The calls move to
/// another leader only while none of them is in flight, because a request on the direct way could
/// arrive before an earlier one that a follower still forwards. A retry can still change the order.
///
/// At most [#IN_FLIGHT_BYTES_MAX] are in flight, and further calls wait here in their order. If they
/// waited at the member instead, their timeout could end there, and their outcome would be unknown.
/// The timeout of a request begins when it is sent. A call that has waited here for a whole timeout
/// is not sent, and fails with an [OverloadedException]. Thread-safe.
public final class OrderedCalls {
    /// This is more than a member replicates for one user at a time, so it does not lower the rate.
    /// A larger request is sent alone.
    static final long IN_FLIGHT_BYTES_MAX = 4 << 20;

    /// A call that has not been sent yet.
    ///
    /// @param send sends the request on a route
    private record Waiting(long bytes, long sinceNanos, Consumer<Rpc> send, CompletableFuture<?> result) {}

    private final Rpc rpc;

    @GuardedBy("this")
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

    @GuardedBy("this")
    private Rpc route;

    @GuardedBy("this")
    private int underWay;

    @GuardedBy("this")
    private long underWayBytes;

    /// Whether a thread is in [#sendWaiting]. Only one thread sends, which keeps the order.
    @GuardedBy("this")
    private boolean isSending;

    public OrderedCalls(Rpc rpc) {
        this.rpc = rpc;
        this.route = rpc;
    }

    /// Sends a request like [Rpc#call(MethodDescriptor, Object, RetryMode, Function)].
    public <Q extends MessageLite, A, T> Answer<T> call(
            MethodDescriptor<Q, A> method, Q request, RetryMode retryMode, Function<? super A, ? extends T> decode) {
        return call(method, request, UnaryOperator.identity(), retryMode, decode);
    }

    /// Sends a request, and lets the caller modify it for retries that may be duplicates.
    ///
    /// @param again converts the original request into the request for such a retry
    public <Q extends MessageLite, A, T> Answer<T> call(
            MethodDescriptor<Q, A> method,
            Q request,
            UnaryOperator<Q> again,
            RetryMode retryMode,
            Function<? super A, ? extends T> decode) {
        CompletableFuture<T> result = new CompletableFuture<>();
        long bytes = request.getSerializedSize();
        Consumer<Rpc> send = way -> {
            Answer<T> response = way.call(method, request, again, retryMode, decode);
            response.directly((value, failure) -> {
                // Count the end first, because completing the result may start the next call.
                if (end(bytes)) {
                    sendWaiting();
                }
                StageFailures.forward(result, value, failure);
            });
        };
        Rpc way = beginOrQueue(new Waiting(bytes, System.nanoTime(), send, result));
        if (way != null) {
            send.accept(way);
        }
        return new Answer<>(result, rpc.callbacks());
    }

    /// Returns the route if the call may be sent now. Otherwise, it queues the call and returns null.
    private synchronized @Nullable Rpc beginOrQueue(Waiting call) {
        if (waiting.isEmpty() && !isSending && fits(call)) {
            return begin(call);
        }
        waiting.add(call);
        return null;
    }

    @GuardedBy("this")
    private boolean fits(Waiting call) {
        return underWay == 0 || underWayBytes + call.bytes <= IN_FLIGHT_BYTES_MAX;
    }

    @GuardedBy("this")
    private Rpc begin(Waiting call) {
        underWayBytes += call.bytes;
        if (underWay++ == 0) {
            route = rpc.atPresentLeader();
        }
        return route;
    }

    /// Counts the end of a request, and returns whether this thread must call [#sendWaiting].
    private synchronized boolean end(long bytes) {
        underWay--;
        underWayBytes -= bytes;
        if (waiting.isEmpty() || isSending) {
            return false;
        }
        isSending = true;
        return true;
    }

    private void sendWaiting() {
        List<Waiting> overdue = new ArrayList<>();
        for (Runnable send = next(overdue); send != null; send = next(overdue)) {
            send.run();
        }
        // Do this last, because a failure may run the caller's code, which must not hold up other calls.
        for (Waiting call : overdue) {
            call.result.completeExceptionally(new OverloadedException(
                    "the request was not sent, because the earlier messages of this client took longer than the"
                            + " timeout: publish more slowly, or check the cluster with 'ctl doctor'",
                    null));
        }
    }

    /// Returns the action that sends the first waiting call. If no call may be sent, it returns null,
    /// and this thread is no longer the one that sends.
    ///
    /// @param overdue receives the calls that have waited for too long
    private synchronized @Nullable Runnable next(List<Waiting> overdue) {
        long oldestNanos = System.nanoTime() - rpc.timeout().toNanos();
        while (!waiting.isEmpty() && waiting.element().sinceNanos - oldestNanos < 0) {
            overdue.add(waiting.remove());
        }
        if (waiting.isEmpty() || !fits(waiting.element())) {
            isSending = false;
            return null;
        }
        Waiting call = waiting.remove();
        Rpc way = begin(call);
        return () -> call.send.accept(way);
    }
}
