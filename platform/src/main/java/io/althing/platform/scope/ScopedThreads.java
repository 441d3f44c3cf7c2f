package io.althing.platform.scope;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Creates the pools of threads of features and protocols. Each pool has its own [WorkScope], which
/// measures each task and cancels one that is too expensive. A task does not inherit the scope of
/// the thread that has submitted it, because timers and watches outlast the request that started
/// them.
public final class ScopedThreads {
    private ScopedThreads() {}

    /// Creates a pool with a fixed number of threads.
    ///
    /// @param name names the tasks in the log if one is cancelled
    public static ThreadPoolExecutor fixed(
            String name, int count, BlockingQueue<Runnable> queue, ThreadFactory threads) {
        var scope = WorkScope.ofTasks(name);
        return new ThreadPoolExecutor(count, count, 1, TimeUnit.SECONDS, queue, threads) {
            @Override
            protected void beforeExecute(Thread thread, Runnable task) {
                var _ = scope.begin();
            }

            @Override
            protected void afterExecute(Runnable task, Throwable failure) {
                endTurn();
            }
        };
    }

    /// Creates a scheduler with one thread.
    public static ScheduledThreadPoolExecutor timers(String name, ThreadFactory threads) {
        var scope = WorkScope.ofTasks(name);
        return new ScheduledThreadPoolExecutor(1, threads) {
            @Override
            protected void beforeExecute(Thread thread, Runnable task) {
                var _ = scope.begin();
            }

            @Override
            protected void afterExecute(Runnable task, Throwable failure) {
                endTurn();
            }
        };
    }

    /// Creates an executor that runs each task on a new virtual thread.
    public static ExecutorService virtual(String name) {
        var scope = WorkScope.ofTasks(name);
        ThreadFactory threads = Thread.ofVirtual().factory();
        return Executors.newThreadPerTaskExecutor(task -> threads.newThread(() -> scope.enter(task)));
    }

    private static void endTurn() {
        if (ScopeTurn.current() instanceof ScopeTurn turn) {
            turn.close();
        }
    }
}
