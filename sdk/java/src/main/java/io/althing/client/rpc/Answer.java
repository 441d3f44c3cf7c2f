package io.althing.client.rpc;

import io.althing.api.mapping.StageFailures;
import io.althing.client.error.AlthingException;
import io.althing.client.error.CallInterruptedException;
import io.althing.client.error.ClientClosedException;
import io.althing.client.log.UserCode;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The future result of a request. The request has already been sent when a method returns this
/// object. There are three ways to get the result:
///
/// ```java
/// kv.get("key").await();                              // blocks this thread
/// kv.get("key").future().thenApply(…);                // composes
/// kv.get("key").onAnswer(value -> …, failure -> …);   // calls back
/// ```
///
/// Stages of [#future()] and listeners run on the client's callback executor, where they may block,
/// never on a network thread.
///
/// @param <T> type of the result
public final class Answer<T> {
    private final CompletableFuture<T> result;
    private final Executor callbacks;
    private final Runnable withdraw;

    public Answer(CompletableFuture<T> result, Executor callbacks) {
        this(result, callbacks, () -> {});
    }

    /// Wraps a future whose request can be cancelled.
    ///
    /// @param withdraw called when a caller no longer wants the result, at most once per caller
    public Answer(CompletableFuture<T> result, Executor callbacks, Runnable withdraw) {
        this.result = result;
        this.callbacks = callbacks;
        this.withdraw = withdraw;
    }

    /// Waits for the result. The timeout of the request bounds the wait.
    ///
    /// @throws AlthingException if the request failed; the type says whether a write may have had
    ///     an effect
    /// @throws CallInterruptedException if this thread is interrupted; its interrupt flag stays
    ///     set, and the answer is withdrawn
    public T await() {
        try {
            return result.get();
        } catch (InterruptedException e) {
            // Withdraw even if the result has just arrived, because the caller will never receive it.
            withdraw.run();
            throw interrupted(e);
        } catch (ExecutionException | CancellationException e) {
            throw here(failure(e));
        }
    }

    /// Waits for the result, at most for `atMost`. The request continues.
    ///
    /// @throws TimeoutException if it takes longer
    /// @throws AlthingException as for [#await()]
    public T await(Duration atMost) throws TimeoutException {
        try {
            return result.get(atMost.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            // Withdraw even if the result has just arrived, because the caller will never receive it.
            withdraw.run();
            throw interrupted(e);
        } catch (ExecutionException | CancellationException e) {
            throw here(failure(e));
        }
    }

    /// Waits for the result like [#await()], but keeps waiting if this thread is interrupted, and
    /// restores the interrupt flag afterwards. Use it only for requests that do not wait for other
    /// clients.
    public T awaitUninterruptibly() {
        boolean isInterrupted = false;
        try {
            while (true) {
                try {
                    return result.get();
                } catch (InterruptedException e) {
                    isInterrupted = true;
                } catch (ExecutionException | CancellationException e) {
                    throw here(failure(e));
                }
            }
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /// Returns a future that fails with an [AlthingException] if the request fails. Cancelling the
    /// future does not cancel the request.
    public CompletableFuture<T> future() {
        CompletableFuture<T> own = new CompletableFuture<>();
        StageFailures.logFailure(result.whenCompleteAsync(
                (value, failure) -> {
                    if (failure == null) {
                        own.complete(value);
                    } else {
                        own.completeExceptionally(cause(failure));
                    }
                },
                callbacks));
        return own;
    }

    /// Calls one of the two listeners once, on the callback executor.
    public void onAnswer(Consumer<? super T> then, Consumer<? super AlthingException> otherwise) {
        StageFailures.logFailure(result.whenCompleteAsync(
                (value, failure) -> {
                    if (failure == null) {
                        UserCode.run("a listener of an answer", () -> then.accept(value));
                    } else {
                        UserCode.run("a listener of an answer", () -> otherwise.accept(failure(failure)));
                    }
                },
                callbacks));
    }

    /// Declares that the caller no longer wants the result. A pending request for a resource, such
    /// as a lock, is cancelled, and the resource is released if it is granted anyway. Other
    /// requests keep running. Does nothing if the answer is already complete.
    public void withdraw() {
        if (!result.isDone()) {
            withdraw.run();
        }
    }

    /// Withdraws the request even if it is already complete, and releases any resource that it was
    /// granted. Call this only if no code has used the result or will use it. Otherwise call
    /// [#withdraw()].
    public void abandon() {
        withdraw.run();
    }

    /// Chains a second request that depends on this result, and returns its answer. `next` may run
    /// on a network thread and must not block.
    public <U> Answer<U> then(Function<? super T, Answer<U>> next) {
        CompletableFuture<Answer<U>> second = new CompletableFuture<>();
        CompletableFuture<U> both = result.thenCompose(value -> {
            Answer<U> following = next.apply(value);
            second.complete(following);
            return following.result;
        });
        return new Answer<>(both, callbacks, () -> {
            withdraw.run();
            StageFailures.logFailure(second.thenAccept(following -> following.withdraw.run()));
        });
    }

    /// Returns an answer with a converted result. `change` may run on a network thread: it must
    /// neither block nor fail.
    public <U> Answer<U> map(Function<? super T, ? extends U> change) {
        return new Answer<>(result.thenApply(change), callbacks, withdraw);
    }

    /// Returns whether the request has succeeded or failed, so that [#await()] does not block.
    public boolean isDone() {
        return result.isDone();
    }

    /// Returns the result if it is available and successful.
    public Optional<T> now() {
        return result.isDone() && !result.isCompletedExceptionally() ? Optional.of(result.join()) : Optional.empty();
    }

    /// Calls `then` with either the result or the failure, bypassing the callback executor. It may
    /// run on a network thread and must not block. Applications normally use [#onAnswer] instead.
    public void directly(BiConsumer<? super @Nullable T, ? super @Nullable AlthingException> then) {
        StageFailures.logFailure(result.whenComplete((value, failure) -> {
            AlthingException known = failure == null ? null : failure(failure);
            UserCode.run("a listener of an answer", () -> then.accept(value, known));
        }));
    }

    private static CallInterruptedException interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return new CallInterruptedException(
                "interrupted while waiting for a response; a write may still take effect", e);
    }

    private static Throwable cause(Throwable failure) {
        Throwable cause = failure.getCause();
        boolean isWrapped = failure instanceof CompletionException || failure instanceof ExecutionException;
        return isWrapped && cause != null ? cause : failure;
    }

    private static AlthingException failure(Throwable failure) {
        Throwable cause = cause(failure);
        if (cause instanceof AlthingException known) {
            return known;
        }
        if (cause instanceof Error error) {
            throw error;
        }
        if (cause instanceof CancellationException) {
            return new ClientClosedException("the request was withdrawn", cause);
        }
        throw new IllegalStateException("unexpected failure in the client: please report this as a bug", cause);
    }

    /// Attaches the waiting thread's stack trace to a failure, which was created on a network
    /// thread.
    private static AlthingException here(AlthingException failure) {
        failure.addSuppressed(new AwaitedHere());
        return failure;
    }

    private static final class AwaitedHere extends Exception {
        private static final long serialVersionUID = 1;

        AwaitedHere() {
            super("awaited here");
        }
    }
}
