package io.althing.testkit.load;

import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Repeats a request for a number of clients, each of which has at most one request in flight.
///
/// At full speed, each response triggers the client's next request. At a fixed rate, requests are
/// due at times that depend on no response, and any free client sends the next one. A latency that
/// counts from that time shows a stall in every request that it delays, which avoids the error
/// known as coordinated omission. Thread-safe.
public final class LoadDriver implements AutoCloseable {
    private static final Duration RESPONSE_LIMIT = Duration.ofMinutes(5);
    private static final Duration BACKLOG_LIMIT = Duration.ofSeconds(5);

    /// Without this pause, a client whose server is down would use a whole core.
    private static final Executor AFTER_FAILURE = CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS);

    public interface Request {
        /// Sends a request without blocking. Clients are numbered from 0.
        CompletionStage<?> send(int client);
    }

    public interface NumberedRequest {
        CompletionStage<?> send(int client, int number);
    }

    /// A response whose request ends only when its effect has arrived somewhere, such as a message
    /// at its consumer. The client is free meanwhile.
    public record Acknowledged(CompletionStage<?> arrival) {}

    /// Is notified of the end of each request, on any thread.
    public interface Outcomes {
        void ended(long dueNanos, @Nullable Throwable failure);
    }

    private final Request request;
    private final Outcomes outcomes;
    private final boolean isPaced;
    private final BlockingQueue<Integer> freeClients = new LinkedBlockingQueue<>();
    private final AtomicLong unfinished = new AtomicLong();
    private final Thread starter;
    private volatile long nextDueNanos = System.nanoTime();
    private volatile boolean isOver;

    /// Starts the clients.
    ///
    /// @param perSecond the fixed rate of all clients together, or 0 for full speed
    public LoadDriver(int clients, double perSecond, Request request, Outcomes outcomes) {
        this.request = request;
        this.outcomes = outcomes;
        this.isPaced = perSecond > 0;
        this.starter = Thread.ofPlatform().daemon().name("load").start(() -> {
            IntStream.range(0, clients).forEach(this::release);
            if (perSecond > 0) {
                pace((long) (1e9 / perSecond));
            }
        });
    }

    /// Sends the requests with the numbers from 0 to `count - 1` at full speed, and waits for them.
    ///
    /// @throws CompletionException at the first failure, or if a response takes five minutes
    public static void sendAll(int count, int clients, NumberedRequest request) {
        var next = new AtomicInteger();
        var missing = new AtomicInteger(count);
        var end = new CompletableFuture<Boolean>();
        Request numbered = client -> {
            int number = next.getAndIncrement();
            return number < count ? request.send(client, number) : new CompletableFuture<>();
        };
        Outcomes counting = (_, failure) -> {
            if (failure != null) {
                end.completeExceptionally(failure);
            } else if (missing.decrementAndGet() == 0) {
                end.complete(true);
            }
        };
        try (var _ = new LoadDriver(clients, 0, numbered, counting)) {
            while (missing.get() > 0) {
                int before = missing.get();
                end.copy()
                        .completeOnTimeout(false, RESPONSE_LIMIT.toSeconds(), TimeUnit.SECONDS)
                        .join();
                if (before > 0 && missing.get() == before) {
                    throw new CompletionException(new TimeoutException(before + " requests got no response"));
                }
            }
        }
    }

    private void pace(long periodNanos) {
        try {
            for (long dueNanos = System.nanoTime(); !isOver; dueNanos += periodNanos) {
                nextDueNanos = dueNanos;
                Polling.pauseUntil(dueNanos);
                send(freeClients.take(), dueNanos);
            }
        } catch (InterruptedException _) {
            // The driver was closed.
        }
    }

    private void release(int client) {
        if (isPaced) {
            freeClients.add(client);
        } else {
            send(client, System.nanoTime());
        }
    }

    private void send(int client, long dueNanos) {
        // Count the request first, so that finish() cannot overlook it.
        unfinished.incrementAndGet();
        if (isOver) {
            unfinished.decrementAndGet();
            return;
        }
        CompletableFuture<?> response = trySend(client);
        // Responses that are complete at once would overflow the stack.
        Executor next = response.isDone() ? ForkJoinPool.commonPool() : Runnable::run;
        var _ = response.whenComplete((result, failure) -> {
            if (result instanceof Acknowledged(var arrival)) {
                arrival.whenComplete((_, lost) -> end(dueNanos, lost));
            } else {
                end(dueNanos, failure);
            }
            (failure == null ? next : AFTER_FAILURE).execute(() -> release(client));
        });
    }

    private CompletableFuture<?> trySend(int client) {
        try {
            return request.send(client).toCompletableFuture();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void end(long dueNanos, @Nullable Throwable failure) {
        outcomes.ended(dueNanos, failure);
        unfinished.decrementAndGet();
    }

    /// Stops the clients, and waits until all requests have ended. Overdue requests are still sent
    /// for up to five seconds.
    ///
    /// @throws AssertionError if a request does not end within five minutes
    public void finish() {
        long nowNanos = System.nanoTime();
        Polling.isTrueWithin(BACKLOG_LIMIT, () -> !isPaced || nextDueNanos - nowNanos > 0);
        close();
        Polling.await("all responses and their effects arrive", RESPONSE_LIMIT, () -> unfinished.get() == 0);
    }

    /// Stops the clients without waiting.
    @Override
    public void close() {
        isOver = true;
        if (isPaced) {
            starter.interrupt();
        }
    }
}
