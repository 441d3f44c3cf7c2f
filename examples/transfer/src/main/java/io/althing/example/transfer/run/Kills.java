package io.althing.example.transfer.run;

import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Kills randomly chosen processes, one at a time, until it is stopped. It restarts each process
/// after a few seconds, and waits for it to be ready before the next kill.
final class Kills {
    private static final Duration BETWEEN_MAX = Duration.ofSeconds(6);
    private static final Duration DOWN_MAX = Duration.ofSeconds(3);
    private static final Duration READY_LIMIT = Duration.ofSeconds(60);

    /// A process that can be killed and restarted.
    ///
    /// @param kind the category under which the report counts the process
    /// @param isReady returns whether the process works again after a restart
    record Victim(String kind, Runnable kill, Start start, BooleanSupplier isReady) {}

    interface Start {
        void start() throws IOException;
    }

    private final List<Victim> victims;
    private final SplittableRandom random;
    private final Map<String, Integer> counts = new TreeMap<>();
    private final Thread thread = Thread.ofPlatform().daemon().name("kills").unstarted(this::run);
    private volatile boolean isStopped;
    private volatile @Nullable Exception failure;

    Kills(List<Victim> victims, long seed) {
        this.victims = List.copyOf(victims);
        this.random = new SplittableRandom(seed);
    }

    void start() {
        thread.start();
    }

    private void run() {
        while (!isStopped) {
            Victim victim = victims.get(random.nextInt(victims.size()));
            try {
                victim.kill().run();
                count(victim.kind());
                pause(DOWN_MAX);
                victim.start().start();
                Polling.isTrueWithin(
                        READY_LIMIT, () -> isStopped || victim.isReady().getAsBoolean());
                pause(BETWEEN_MAX);
            } catch (IOException | RuntimeException e) {
                failure = e;
                return;
            }
        }
    }

    private void pause(Duration longest) {
        LockSupport.parkNanos(random.nextLong(longest.toNanos()));
    }

    private synchronized void count(String kind) {
        counts.merge(kind, 1, Integer::sum);
    }

    /// Returns how many processes of each kind were killed.
    synchronized Map<String, Integer> counts() {
        return new TreeMap<>(counts);
    }

    /// Stops killing processes, and returns when the last killed process was started again.
    void stop() {
        isStopped = true;
        LockSupport.unpark(thread);
        try {
            thread.join();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        if (failure != null) {
            throw new IllegalStateException("cannot kill or restart a process", failure);
        }
    }
}
