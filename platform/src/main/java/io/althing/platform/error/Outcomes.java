package io.althing.platform.error;

import io.althing.node.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Turns a request to the member, which takes a callback, into a future.
public final class Outcomes {
    private Outcomes() {}

    /// Sends a request. The future fails with a [RequestException] if the cluster is unavailable.
    public static <T> CompletableFuture<T> of(Consumer<Consumer<Outcome<T>>> request) {
        var result = new CompletableFuture<T>();
        request.accept(outcome -> {
            switch (outcome) {
                case Outcome.Answered<T>(T value) -> result.complete(value);
                case Outcome.Unavailable<T> unavailable -> result.completeExceptionally(RequestErrors.of(unavailable));
            }
        });
        return result;
    }
}
