package io.althing.testkit;

import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/// Sends one request after the other while members restart, and collects the requests that fail.
/// It never repeats a request: only the retries of the client itself count.
public final class RestartLoad {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final long PAUSE_NANOS = 2_000_000;
    private static final int SUCCESSES_PER_STEP = 20;

    public interface Request {
        /// Throws if the request fails or has a wrong result.
        ///
        /// @param number counts the requests from 0
        void send(int number) throws Exception;
    }

    private final String client;
    private final Request request;
    private final AtomicInteger succeeded = new AtomicInteger();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private int successesPerStep = SUCCESSES_PER_STEP;

    /// @param client its name in the result that is printed
    public RestartLoad(String client, Request request) {
        this.client = client;
        this.request = request;
    }

    /// Sets how many requests must succeed between two steps, for a client whose requests are slow.
    public RestartLoad successesPerStep(int count) {
        successesPerStep = count;
        return this;
    }

    /// Sends requests during a whole rolling restart.
    ///
    /// @param step runs [RestartingCluster#step]. It is a class of the JDK, so that the client can
    ///     have a class loader of its own
    public RestartLoad during(Runnable step) throws InterruptedException {
        return during(RestartingCluster.STEPS, step);
    }

    /// Sends requests while `step` runs `steps` times. Requests must succeed before and after each step.
    public RestartLoad during(int steps, Runnable step) throws InterruptedException {
        var isOver = new AtomicBoolean();
        Thread sender = Thread.ofPlatform().daemon().start(() -> {
            for (int number = 0; !isOver.get(); number++) {
                send(number);
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        });
        try {
            awaitSuccesses();
            for (int i = 0; i < steps; i++) {
                step.run();
                awaitSuccesses();
            }
        } finally {
            isOver.set(true);
            sender.join(LIMIT);
        }
        System.getLogger(RestartLoad.class.getName()).log(System.Logger.Level.INFO, "restart under load: {0}", this);
        return this;
    }

    private void send(int number) {
        try {
            request.send(number);
            succeeded.incrementAndGet();
        } catch (Exception | AssertionError e) {
            failures.add(e);
        }
    }

    private void awaitSuccesses() {
        int wanted = succeeded.get() + successesPerStep;
        if (!Polling.isTrueWithin(LIMIT, () -> succeeded.get() >= wanted)) {
            throw new AssertionError("requests do not succeed any more: " + this, failures.peek());
        }
    }

    public void requireNoFailure() {
        requireOnly(0, _ -> false);
    }

    /// Accepts only the failures that the replaced system has too.
    public void requireOnly(int failuresMax, Predicate<Throwable> isExpected) {
        List<Throwable> others = failures.stream().filter(isExpected.negate()).toList();
        if (!others.isEmpty() || failures.size() > failuresMax) {
            throw new AssertionError(toString(), others.isEmpty() ? failures.peek() : others.getFirst());
        }
    }

    @Override
    public String toString() {
        return client + " sent " + (succeeded.get() + failures.size()) + " requests, of which " + failures.size()
                + " failed "
                + failures.stream().map(Throwable::toString).distinct().limit(5).toList();
    }
}
