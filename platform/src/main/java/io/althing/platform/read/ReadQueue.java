package io.althing.platform.read;

import io.althing.node.Outcome;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.scope.ScopedThreads;
import io.althing.platform.scope.WorkScope;
import io.althing.store.auth.Caller;
import io.althing.store.memory.MemoryLease;
import io.althing.store.memory.MemoryPool;
import io.althing.store.share.RoundRobinExecutor;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;

/// A bounded queue of requests that wait for a worker thread. It serves users in turn, so a flood
/// from one user delays another user by only one task. Thread-safe.
///
/// Each task leases its memory until it has run, because a cancelled request stays in the queue but
/// no longer counts towards its connection's memory.
public final class ReadQueue {
    private final String name;
    private final ExecutorService threads;

    private final MemoryPool memory;
    private final RoundRobinExecutor turns;

    ReadQueue(String name, ExecutorService threads, int waitingMax, MemoryPool memory) {
        this.name = name;
        this.threads = threads;
        this.turns = new RoundRobinExecutor(threads, waitingMax);
        this.memory = memory;
    }

    /// Creates a queue with `count` worker threads. The threads end when they are idle, so the
    /// queue need not be closed.
    ///
    /// @param name describes the work in the log if it belongs to no request
    public static ReadQueue withThreads(
            String name, int count, ThreadFactory factory, int waitingMax, MemoryPool memory) {
        var threads = ScopedThreads.fixed(name, count, new LinkedBlockingQueue<>(), factory);
        threads.allowCoreThreadTimeOut(true);
        return new ReadQueue(name, threads, waitingMax, memory);
    }

    /// Queues work for a caller, and returns its result. The future fails with `RESOURCE_EXHAUSTED`
    /// if the queue is full. The work and the callbacks of the future run in the [WorkScope] of the
    /// calling thread. Cancelling the future cancels the work too.
    ///
    /// @param bytes the memory that the work holds while it waits
    public <T> CompletableFuture<T> submit(Caller caller, long bytes, Supplier<T> work) {
        return submit(caller, "", bytes, work);
    }

    /// Works like [#submit(Caller, long, Supplier)], but names the request.
    ///
    /// @param request describes the request in the log if its work is cancelled
    public <T> CompletableFuture<T> submit(Caller caller, String request, long bytes, Supplier<T> work) {
        WorkScope scope = WorkScope.inherit(request.isEmpty() ? name : request);
        var result = new CompletableFuture<T>();
        Runnable task = () -> {
            try {
                T value = scope.run(caller, request, result::isCancelled, work);
                scope.enter(() -> result.complete(value));
            } catch (RuntimeException | Error e) {
                // These callbacks run outside of the request's scope, so that they can clean up or retry.
                result.completeExceptionally(e instanceof CompletionException ? e : new CompletionException(e));
            }
        };
        return offer(caller, task, bytes, true)
                ? result
                : CompletableFuture.failedFuture(RequestErrors.of(Outcome.Reason.OVERLOADED));
    }

    /// Queues a further step of a request that this queue has already admitted. The step is never
    /// refused as overload, and always runs.
    public void resume(Caller caller, WorkScope scope, Runnable step) {
        offer(caller, () -> scope.enter(step), 0, false);
    }

    /// Adds a task unless the queue is full.
    ///
    /// @param isLimited false to add the task even if the queue is full; it then does not count
    ///     towards the number of tasks
    /// @return whether the task was added
    /// @throws RejectedExecutionException after [#close]
    synchronized boolean offer(Caller caller, Runnable work, long bytes, boolean isLimited) {
        String user = memory.payerOf(Objects.requireNonNullElse(caller.user(), ""));
        if (isLimited && turns.isFullFor(user)) {
            return false;
        }
        MemoryLease lease = memory.open(user);
        if (!isLimited) {
            lease.resize(bytes);
        } else if (!lease.tryGrowTo(bytes)) {
            return false;
        }
        Runnable task = () -> {
            try (lease) {
                work.run();
            }
        };
        if (isLimited) {
            turns.execute(user, task);
        } else {
            turns.executeAdmitted(user, task);
        }
        return true;
    }

    /// Refuses further tasks. Tasks that are already queued still run.
    void close() {
        threads.shutdown();
    }
}
