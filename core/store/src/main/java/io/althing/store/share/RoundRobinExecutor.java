package io.althing.store.share;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// A bounded queue in front of worker threads. The owners of the tasks take turns, so a flood from
/// one owner delays another owner by only one task. [FairExecutor] is for tasks that go on after
/// they have left their thread. Thread-safe.
public final class RoundRobinExecutor {
    private record Task(String owner, Runnable work, boolean isCounted) {}

    /// The workers get one call for each task, and that call runs whichever task is next.
    private final Executor threads;

    @GuardedBy("this")
    private final RoundRobinQueue<Task> tasks = new RoundRobinQueue<>();

    /// The waiting tasks that count towards the limit.
    private final FairSlots waiting;

    /// @param threads the workers, which must not run a task on the calling thread
    /// @param waitingMax how many tasks may wait. The owners share this capacity by the rule of
    ///     [FairShares#isReached]
    public RoundRobinExecutor(Executor threads, int waitingMax) {
        this.threads = threads;
        this.waiting = new FairSlots(waitingMax);
    }

    /// Returns whether [#execute] would reject a task of this owner now.
    public boolean isFullFor(String owner) {
        return waiting.isFullFor(owner);
    }

    /// Returns how many tasks of an owner wait and count towards the limit.
    public long countOf(String owner) {
        return waiting.heldBy(owner);
    }

    /// Queues a task.
    ///
    /// @throws RejectedExecutionException if the queue is full for this owner, or if the workers
    ///     have stopped
    public synchronized void execute(String owner, Runnable work) {
        if (isFullFor(owner)) {
            throw new RejectedExecutionException("too many tasks wait for a thread");
        }
        add(new Task(owner, work, true));
    }

    /// Queues a task even if the queue is full, and does not count it towards the limit. Use this
    /// for a further step of work that was already admitted.
    ///
    /// @throws RejectedExecutionException if the workers have stopped
    public void executeAdmitted(String owner, Runnable work) {
        add(new Task(owner, work, false));
    }

    private synchronized void add(Task task) {
        // Call the workers first, because they may throw. No worker can take the task before this lock is released.
        threads.execute(() -> remove().work.run());
        tasks.add(task.owner, task);
        waiting.add(task.owner, task.isCounted ? 1 : 0);
    }

    private synchronized Task remove() {
        Task task = tasks.remove();
        waiting.add(task.owner, task.isCounted ? -1 : 0);
        return task;
    }
}
