package io.althing.feature.keys.simulation;

import io.althing.simulation.cluster.SimScheduler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Runs blocking code and timers in simulated time. Each actor has a thread, but only one of them
/// runs at any moment, so the order of all steps depends on the seed alone.

final class TurnScheduler {
    private final SimScheduler events;
    private final Semaphore schedulersTurn = new Semaphore(0);
    private int actors;
    private @Nullable Throwable failure;

    TurnScheduler(SimScheduler events) {
        this.events = events;
    }

    long nowNanos() {
        return events.nowNanos();
    }

    void after(long nanos, Runnable action) {
        events.after(nanos, action);
    }

    void start(Runnable actor) {
        actors++;
        after(0, () -> {
            Thread.ofVirtual().start(() -> {
                try {
                    actor.run();
                } catch (RuntimeException | Error e) {
                    failure = failure == null ? e : failure;
                } finally {
                    actors--;
                    schedulersTurn.release();
                }
            });
            schedulersTurn.acquireUninterruptibly();
        });
    }

    /// Blocks the calling actor, and lets the other actors run until the future is complete. Only
    /// actors may call this.
    void await(CompletableFuture<?> future) {
        var turn = new Semaphore(0);
        var _ = future.whenComplete((_, _) -> after(0, () -> {
            turn.release();
            schedulersTurn.acquireUninterruptibly();
        }));
        schedulersTurn.release();
        turn.acquireUninterruptibly();
    }

    void pause(long nanos) {
        var over = new CompletableFuture<Void>();
        after(nanos, () -> over.complete(null));
        await(over);
    }

    /// Runs until all actors have ended.
    ///
    /// @throws AssertionError if one of them fails
    void run() {
        events.run(Long.MAX_VALUE / 2, () -> {}, () -> actors == 0 || failure != null);
        if (failure != null) {
            throw new AssertionError(failure.getMessage(), failure);
        }
    }
}
