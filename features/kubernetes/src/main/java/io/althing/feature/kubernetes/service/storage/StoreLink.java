package io.althing.feature.kubernetes.service.storage;

import io.althing.feature.kubernetes.state.ObjectOperation;
import io.althing.store.command.ModuleResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// Where the work of one sender runs, and how it reaches the cluster. All futures complete on this executor.
public interface StoreLink extends Executor {
    /// Starts a request, or fails if too many wait.
    <T> CompletableFuture<T> begin(Supplier<CompletableFuture<T>> request);

    /// Completes once this member has applied all that was committed before this call.
    CompletableFuture<?> catchUp();

    CompletableFuture<ModuleResponse> write(ObjectOperation operation);

    /// Returns what reads the events of watches.
    default Executor watchExecutor() {
        return this;
    }

    RandomGenerator random();

    /// Returns the term by which writes are fenced; 0 for none.
    long term();

    /// Returns whether the sender is a client, and no controller.
    boolean isClient();

    /// Returns the result of other threads' work, such as a webhook's.
    default <T> CompletableFuture<T> await(CompletionStage<T> stage) {
        CompletableFuture<T> result = stage.toCompletableFuture();
        return result.isDone() ? result : result.whenCompleteAsync((_, _) -> {}, this);
    }
}
