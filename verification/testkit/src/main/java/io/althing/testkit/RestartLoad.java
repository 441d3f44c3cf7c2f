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

/// Sends requests one after another while members restart, and collects the failures. It never
/// retries a request, so a test sees only the effect of the client's own retries.
public final class RestartLoad {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final long PAUSE_NANOS = 2_000_000;
    private static final int SUCCESSES_PER_STEP = 20;

    public interface Request {
        /// Sends one request, and throws if it fails or has a wrong result.
        ///
        /// @param number the sequence number of the request, starting at 0
        void send(int number) throws Exception;
    }

    private final String client;
    private final Request request;
    private final AtomicInteger succeeded = new AtomicInteger();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private int successesPerStep = SUCCESSES_PER_STEP;

    /// Creates a load that has not started yet.
    ///
    /// @param client the name of the client, for messages
    public RestartLoad(String client, Request request) {
        this.client = client;
        this.request = request;
    }

    /// Sets how many requests must succeed between two restart steps. The default is 20; lower it
    /// for a client with slow requests.
    public RestartLoad successesPerStep(int count) {
        successesPerStep = count;
        return this;
    }

    /// Sends requests during a complete rolling restart.
    ///
    /// @param step runs [RestartingCluster#step]. The parameter is a plain [Runnable], so that the
    ///     client can run in a separate class loader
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

    /// Fails the test if a failure does not match `isExpected`, or if there are more than
    /// `failuresMax` failures. Use it to allow failures that also occur with the system that
    /// Althing replaces.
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
