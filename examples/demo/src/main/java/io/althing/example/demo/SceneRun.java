package io.althing.example.demo;

import io.althing.example.demo.scene.Scene;
import io.althing.example.demo.scene.Waiting;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Runs one scene on its own thread. It counts the retries and measures the slowest step, which
/// shows how a failure affects the scene's client.
final class SceneRun {
    static final String ROW = "%-9s %-14s %-38s %7s %7s";
    static final String TITLES = ROW.formatted("scene", "client", "counted", "retries", "slowest");

    private static final System.Logger LOG = System.getLogger(SceneRun.class.getName());
    private static final Duration RETRY_PAUSE = Duration.ofMillis(200);

    private final Scenes.Entry entry;
    private final CountDownLatch opening = new CountDownLatch(1);
    private final CountDownLatch finishing = new CountDownLatch(1);
    private final AtomicLong retries = new AtomicLong();
    private final AtomicLong slowestNanos = new AtomicLong();
    private volatile @Nullable Scene scene;
    private volatile @Nullable String crash;
    private volatile String lastError = "none";
    private volatile boolean isStarted;
    private volatile boolean isSettled;

    SceneRun(Scenes.Entry entry) {
        this.entry = entry;
    }

    void start(Callable<Scene> setup) {
        Thread.ofPlatform().name(name()).daemon().start(() -> {
            try {
                run(untilSuccess(setup));
            } catch (InterruptedException | Error e) {
                LOG.log(System.Logger.Level.ERROR, name() + " cannot continue", e);
                crash = e.toString();
            }
        });
    }

    private void run(Scene created) throws InterruptedException {
        scene = created;
        Callable<Boolean> step = () -> {
            created.step();
            return true;
        };
        // The first step waits for connections and loads the client's classes, so it is not measured.
        untilSuccess(step);
        retries.set(0);
        isStarted = true;
        opening.await();
        boolean isLast;
        do {
            // Run one more step after the demo is told to finish, to show that the client still works.
            isLast = finishing.await(created.interval().toNanos(), TimeUnit.NANOSECONDS);
            long startNanos = System.nanoTime();
            untilSuccess(step);
            slowestNanos.accumulateAndGet(System.nanoTime() - startNanos, Math::max);
        } while (!isLast);
        while (!untilSuccess(created::settle)) {
            Waiting.pause(RETRY_PAUSE);
        }
        isSettled = true;
    }

    private <T> T untilSuccess(Callable<T> work) {
        while (true) {
            try {
                return work.call();
            } catch (Exception e) {
                LOG.log(System.Logger.Level.WARNING, name() + " tries again", e);
                lastError = e.toString();
                retries.incrementAndGet();
                Waiting.pause(RETRY_PAUSE);
            }
        }
    }

    /// Returns the names of the scene and its client, such as `orders (Seata)`.
    String name() {
        return entry.name() + " (" + entry.client() + ")";
    }

    /// Returns whether the scene's first step has succeeded.
    boolean isStarted() {
        return isStarted;
    }

    /// Lets the scene continue after its first step. Scenes wait for this call, because clients
    /// that are still starting would distort their timings.
    void open() {
        opening.countDown();
    }

    /// Tells the scene to do one last step and then complete its outstanding work.
    void finish() {
        finishing.countDown();
        open();
    }

    boolean isOver() {
        return isSettled || crash != null;
    }

    /// Returns the check that has failed, or why the scene cannot run.
    Optional<String> failure() {
        return Optional.ofNullable(scene).flatMap(Scene::violation).or(() -> Optional.ofNullable(crash));
    }

    /// Returns the [#failure], or a message if the scene has not completed its outstanding work.
    Optional<String> finalFailure() {
        String late = "it is not complete: " + counts() + "; last error: " + lastError;
        return failure().or(() -> isSettled ? Optional.empty() : Optional.of(late));
    }

    String counts() {
        Scene running = scene;
        return running == null || !isStarted ? "connecting ..." : running.counts();
    }

    String row() {
        return ROW.formatted(
                entry.name(),
                entry.client(),
                failure().isPresent() ? "FAILED" : counts(),
                retries,
                String.format(Locale.ROOT, "%.1f s", slowestNanos.get() / 1e9));
    }
}
