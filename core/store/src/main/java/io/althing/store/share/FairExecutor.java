package io.althing.store.share;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Limits how many tasks run at the same time, and shares these slots between the owners of the
/// tasks. Further tasks wait, so the caller must bound their number. Thread-safe.
public final class FairExecutor {
    private final FairSlots running;

    @GuardedBy("this")
    private final RoundRobinQueue<CompletableFuture<Boolean>> waiting = new RoundRobinQueue<>();

    /// Whether a thread is starting tasks. Without this, tasks that end at once would recurse.
    @GuardedBy("this")
    private boolean isStarting;

    public FairExecutor(int runningMax) {
        this.running = new FairSlots(runningMax);
    }

    /// Starts a task as soon as its owner gets a slot, and holds the slot until the task's future
    /// completes. The task starts on a thread that submits or ends a task, so it must not block.
    public <T> CompletableFuture<T> submit(String owner, Supplier<CompletableFuture<T>> task) {
        var turn = new CompletableFuture<Boolean>();
        CompletableFuture<T> result = turn.thenCompose(_ -> task.get()).whenComplete((_, _) -> {
            running.release(owner);
            startWaiting();
        });
        synchronized (this) {
            waiting.add(owner, turn);
        }
        startWaiting();
        // A caller that cancelled the original future would keep the slot from being released.
        return result.copy();
    }

    private void startWaiting() {
        synchronized (this) {
            if (isStarting) {
                return;
            }
            isStarting = true;
        }
        while (nextTurn() instanceof CompletableFuture<Boolean> turn) {
            turn.complete(true);
        }
    }

    private synchronized @Nullable CompletableFuture<Boolean> nextTurn() {
        if (waiting.nextOwner(running) instanceof String owner) {
            running.add(owner, 1);
            return waiting.removeFirst(owner);
        }
        isStarting = false;
        return null;
    }
}
