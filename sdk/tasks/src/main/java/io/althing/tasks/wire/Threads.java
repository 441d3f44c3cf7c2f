package io.althing.tasks.wire;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Makes the threads of the runtime, none of which keeps a JVM alive.
public final class Threads {
    private Threads() {}

    /// A thread that has not started.
    public static Thread daemon(String name, Runnable body) {
        Thread thread = new Thread(body, "althing-tasks-".concat(name));
        thread.setDaemon(true);
        return thread;
    }

    /// Runs work in up to `threads` threads, which end when idle. After its shutdown it drops work.
    public static ThreadPoolExecutor pool(String name, int threads) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads,
                threads,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                body -> daemon(name, body),
                new ThreadPoolExecutor.DiscardPolicy());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /// Waits before the next try of something that failed.
    public static void pause() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
    }
}
