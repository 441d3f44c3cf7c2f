package io.althing.client.rpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.api.mapping.StageFailures;
import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// Sends writes directly to the leader, without letting one overtake another. The calls move to
/// another leader only while none of them is in flight, because a request on the direct way could
/// arrive before an earlier one that a follower still forwards. A retry can still change the order.
/// Thread-safe.
public final class OrderedCalls {
    private final Rpc rpc;

    @GuardedBy("this")
    private Rpc route;

    @GuardedBy("this")
    private int underWay;

    public OrderedCalls(Rpc rpc) {
        this.rpc = rpc;
        this.route = rpc;
    }

    /// Sends a request like [Rpc#call(MethodDescriptor, Object, RetryMode, Function)].
    public <Q, A, T> Answer<T> call(
            MethodDescriptor<Q, A> method, Q request, RetryMode retryMode, Function<? super A, ? extends T> decode) {
        return call(method, request, UnaryOperator.identity(), retryMode, decode);
    }

    /// Sends a request, and lets the caller modify it for retries that may be duplicates.
    ///
    /// @param again converts the original request into the request for such a retry
    public <Q, A, T> Answer<T> call(
            MethodDescriptor<Q, A> method,
            Q request,
            UnaryOperator<Q> again,
            RetryMode retryMode,
            Function<? super A, ? extends T> decode) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Answer<T> response = begin().call(method, request, again, retryMode, decode);
        response.directly((value, failure) -> {
            // Count the end first, because completing the result may start the next call.
            end();
            StageFailures.forward(result, value, failure);
        });
        return new Answer<>(result, rpc.callbacks());
    }

    private synchronized Rpc begin() {
        if (underWay++ == 0) {
            route = rpc.atPresentLeader();
        }
        return route;
    }

    private synchronized void end() {
        underWay--;
    }
}
