package io.althing.feature.kubernetes.service.storage;

import io.althing.feature.kubernetes.state.ObjectOperation;
import io.althing.store.cluster.AuditAction;
import io.althing.store.command.ModuleResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// Connects the requests of one client or controller to the cluster, and is the executor on which
/// their work runs. All its futures complete on this executor.
public interface StoreLink extends Executor {
    /// Starts a request on this executor. The future fails if too many requests are waiting.
    ///
    /// @param namespace the namespace of the request; empty if it has none
    <T> CompletableFuture<T> begin(String namespace, Supplier<CompletableFuture<T>> request);

    /// Returns a future that completes once this member has applied every log entry that was
    /// committed before this call.
    CompletableFuture<?> catchUp();

    CompletableFuture<ModuleResponse> write(ObjectOperation operation);

    /// Returns a link whose writes leave this record in the audit log. Only a client's link can.
    default StoreLink recording(AuditAction action) {
        throw new IllegalStateException("this link has no client for an audit record");
    }

    /// Returns the executor that reads the events of watches.
    default Executor watchExecutor() {
        return this;
    }

    RandomGenerator random();

    /// Returns the leader's term that fences the writes: they are rejected in any other term.
    /// Returns 0 for no fencing.
    long term();

    /// Returns true for a client, and false for a controller.
    boolean isClient();

    /// Returns a future that completes on this executor with the result of work on other threads,
    /// such as a webhook call.
    default <T> CompletableFuture<T> await(CompletionStage<T> stage) {
        CompletableFuture<T> result = stage.toCompletableFuture();
        return result.isDone() ? result : result.whenCompleteAsync((_, _) -> {}, this);
    }
}
