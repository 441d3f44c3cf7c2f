package io.althing.tasks.wire;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Creates the runtime's threads. All are daemon threads, so they do not keep the JVM alive.
public final class Threads {
    private Threads() {}

    /// Creates a daemon thread, but does not start it.
    public static Thread daemon(String name, Runnable body) {
        Thread thread = new Thread(body, "althing-tasks-".concat(name));
        thread.setDaemon(true);
        return thread;
    }

    /// Creates a pool of up to `threads` threads, which exit when idle. After its shutdown, the
    /// pool silently discards new tasks.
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

    /// Sleeps for 100 ms, as a delay between retries.
    public static void pause() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
    }
}
