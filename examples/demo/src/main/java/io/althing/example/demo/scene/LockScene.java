package io.althing.example.demo.scene;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Lets workers with separate connections compete for one lock, and checks that the lock never has
/// two holders.
public final class LockScene extends Scene {
    private static final Duration WORK = Duration.ofMillis(400);

    /// One worker's client of the lock.
    public interface Mutex {
        /// Acquires the lock, runs the work, and releases the lock.
        void hold(Runnable work) throws Exception;
    }

    private final List<Callable<Boolean>> workers;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger holders = new AtomicInteger();
    private final AtomicLong grants = new AtomicLong();
    private final AtomicLong overlaps = new AtomicLong();

    public LockScene(Mutex... mutexes) {
        workers = List.of(mutexes).stream()
                .<Callable<Boolean>>map(mutex -> () -> {
                    mutex.hold(this::work);
                    return true;
                })
                .toList();
    }

    private void work() {
        if (holders.incrementAndGet() > 1) {
            overlaps.incrementAndGet();
        }
        check(overlaps.get() == 0, "two workers held the lock at the same time");
        grants.incrementAndGet();
        Waiting.pause(WORK);
        holders.decrementAndGet();
    }

    @Override
    public void step() throws Exception {
        for (Future<Boolean> worker : threads.invokeAll(workers)) {
            worker.get();
        }
    }

    @Override
    public Duration interval() {
        return Duration.ZERO;
    }

    @Override
    public String counts() {
        return grants + " times held, " + overlaps + " times by two";
    }
}
