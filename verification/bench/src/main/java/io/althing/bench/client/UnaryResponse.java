package io.althing.bench.client;

import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Passes the single response of a call, or its failure, to callbacks.
public final class UnaryResponse<A> implements StreamObserver<A> {
    private final Consumer<A> good;
    private final Consumer<Throwable> bad;
    private @Nullable A answer;

    public UnaryResponse(Consumer<A> good, Consumer<Throwable> bad) {
        this.good = good;
        this.bad = bad;
    }

    /// Starts a call, and returns a future for its response.
    ///
    /// @param ask sends the request with the given observer
    public static <A> CompletableFuture<A> to(Consumer<StreamObserver<A>> ask) {
        CompletableFuture<A> answer = new CompletableFuture<>();
        ask.accept(new UnaryResponse<>(answer::complete, answer::completeExceptionally));
        return answer;
    }

    @Override
    public void onNext(A value) {
        answer = value;
    }

    @Override
    public void onError(Throwable cause) {
        bad.accept(cause);
    }

    @Override
    public void onCompleted() {
        if (answer == null) {
            bad.accept(new IllegalStateException("a call succeeded without a response"));
        } else {
            good.accept(answer);
        }
    }
}
