package io.althing.node.environment;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// Runs final tasks on a member's schedulers and waits for them, so that the member can stop in an
/// orderly way.
public final class SerialSchedulers {
    private static final long STOP_SECONDS = 30;

    private SerialSchedulers() {}

    /// Runs a task after all queued tasks, waits for it, and closes the scheduler. No later task
    /// may run, because it could use resources that this task has closed.
    public static void runLast(SerialScheduler scheduler, Runnable task) {
        runAndWait(scheduler, () -> {
            try {
                task.run();
            } finally {
                scheduler.close();
            }
        });
    }

    /// Runs a task after all queued tasks, and waits until it has finished.
    public static void runAndWait(Executor executor, Runnable task) {
        CountDownLatch done = new CountDownLatch(1);
        executor.execute(() -> {
            try {
                task.run();
            } finally {
                done.countDown();
            }
        });
        try {
            if (!done.await(STOP_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException(
                        "a thread of this member did not finish its tasks within " + STOP_SECONDS + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while stopping", e);
        }
    }
}
