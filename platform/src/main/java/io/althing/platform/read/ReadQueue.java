package io.althing.platform.read;

import io.althing.platform.usage.SharedLimit;
import io.althing.store.auth.Caller;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;

/// Reads that wait for a thread. Users take turns, so the flood of one delays another by one read. Any thread;
/// the lock guards the queues.
final class ReadQueue {
    private record Read(Runnable task, boolean isLimited) {}

    private final ExecutorService threads;
    private final SequencedMap<String, ArrayDeque<Read>> byUser = new LinkedHashMap<>();

    /// The waiting tasks that count for the limit.
    private int waiting;

    /// @param threads get one task for each one in the queue
    ReadQueue(ExecutorService threads) {
        this.threads = threads;
    }

    /// Adds a task, unless too many wait.
    ///
    /// @param isLimited false for a task that is always added, and does not count
    /// @return whether it was added
    /// @throws RejectedExecutionException after [#close]
    synchronized boolean offer(Caller caller, Runnable task, boolean isLimited) {
        String user = Objects.requireNonNullElse(caller.user(), "");
        ArrayDeque<Read> own = byUser.get(user);
        if (isLimited
                && SharedLimit.isReached(
                        StateReaders.WAITING_MAX, waiting, own == null || user.isEmpty() ? 0 : own.size())) {
            return false;
        }
        // First, as it may refuse. The thread waits for this lock.
        threads.execute(() -> remove().run());
        byUser.computeIfAbsent(user, _ -> new ArrayDeque<>()).add(new Read(task, isLimited));
        waiting += isLimited ? 1 : 0;
        return true;
    }

    private synchronized Runnable remove() {
        var first = byUser.pollFirstEntry();
        Read read = first.getValue().remove();
        if (!first.getValue().isEmpty()) {
            byUser.put(first.getKey(), first.getValue());
        }
        waiting -= read.isLimited ? 1 : 0;
        return read.task;
    }

    /// Refuses further tasks. Those that wait still run.
    void close() {
        threads.shutdown();
    }
}
