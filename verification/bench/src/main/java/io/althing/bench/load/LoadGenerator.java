package io.althing.bench.load;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/// Generates load on some connections and measures the responses.
///
/// In a closed loop each response triggers the next request, so a slow system receives fewer
/// requests. In an open loop requests are due at a fixed rate, and the latency counts from the time
/// at which a request was due. So a system that stalls for a second is charged for all requests of
/// that second, not only for those that it let through (coordinated omission).
public final class LoadGenerator {
    private static final long SECOND = 1_000_000_000L;
    private static final long RESULTS_LIMIT_NANOS = 60 * SECOND;

    /// Is notified at the start and the end of the measurement.
    public interface MeasurementListener {
        void begins();

        /// Returns whether the listener has recorded a result. The measurement is extended until it
        /// has, for up to about a minute in total.
        default boolean hasResults() {
            return true;
        }

        void ends();
    }

    /// The load on one connection. Responses arrive on one thread, which owns the counts.
    private final class ConnectionLoad {
        final BenchConnection benchConnection;
        final SplittableRandom random;
        final Histogram micros = new Histogram(3);
        long answers;
        long errors;

        ConnectionLoad(BenchConnection benchConnection, int seed) {
            this.benchConnection = benchConnection;
            this.random = new SplittableRandom(seed);
        }

        void ask(BenchOperation benchOperation, long key, long dueNanos, Runnable next) {
            benchConnection.send(benchOperation, key, isGood -> {
                long nowNanos = System.nanoTime();
                boolean isCounted = isCounting;
                if (isCounted && isGood) {
                    answers++;
                    micros.recordValue(Math.max(0, nowNanos - dueNanos) / 1_000);
                } else if (isCounted) {
                    errors++;
                }
                if (isCounted && !hasResponses) {
                    hasResponses = true;
                }
                next.run();
            });
        }
    }

    private final LoadProfile loadProfile;
    private final List<ConnectionLoad> connectionLoads = new ArrayList<>();
    private final Phaser underWay = new Phaser(1);
    private volatile boolean isCounting;
    private volatile boolean hasResponses;
    private volatile boolean isOver;

    private LoadGenerator(LoadProfile loadProfile, List<BenchConnection> benchConnections) {
        this.loadProfile = loadProfile;
        for (int i = 0; i < benchConnections.size(); i++) {
            connectionLoads.add(new ConnectionLoad(benchConnections.get(i), i));
        }
    }

    /// Writes the keys from 0 to `loadProfile.keys() - 1`, and waits for all responses.
    ///
    /// @throws IOException if a write failed
    public static void fill(LoadProfile loadProfile, List<BenchConnection> benchConnections) throws IOException {
        LoadGenerator loadGenerator = new LoadGenerator(loadProfile, benchConnections);
        AtomicLong next = new AtomicLong();
        AtomicLong refused = new AtomicLong();
        loadGenerator.startAll(connectionLoad -> loadGenerator.fillNext(connectionLoad, next, refused));
        loadGenerator.awaitAll();
        if (refused.get() > 0) {
            throw new IOException(String.format(
                    Locale.ROOT,
                    "%,d of %,d keys could not be written: is the quota large enough (--quota-backend-bytes)?",
                    refused.get(),
                    loadProfile.keys()));
        }
    }

    private void fillNext(ConnectionLoad connectionLoad, AtomicLong next, AtomicLong refused) {
        long key = next.getAndIncrement();
        if (key >= loadProfile.keys()) {
            underWay.arriveAndDeregister();
            return;
        }
        connectionLoad.benchConnection.send(BenchOperation.PUT, key, isGood -> {
            if (!isGood) {
                refused.incrementAndGet();
            }
            fillNext(connectionLoad, next, refused);
        });
    }

    public static LoadResult run(LoadProfile loadProfile, List<BenchConnection> benchConnections) {
        return run(loadProfile, benchConnections, new MeasurementListener() {
            @Override
            public void begins() {}

            @Override
            public void ends() {}
        });
    }

    public static LoadResult run(
            LoadProfile loadProfile, List<BenchConnection> benchConnections, MeasurementListener measurementListener) {
        return new LoadGenerator(loadProfile, benchConnections).run(measurementListener);
    }

    private LoadResult run(MeasurementListener measurementListener) {
        Thread pacer = Thread.ofPlatform().daemon().name("pacer").unstarted(this::pace);
        if (loadProfile.rate() > 0) {
            pacer.start();
        } else {
            startAll(this::next);
        }
        await(loadProfile.warmUpSeconds());
        measurementListener.begins();
        long fromNanos = System.nanoTime();
        isCounting = true;
        do {
            await(loadProfile.seconds());
        } while (!(hasResponses && measurementListener.hasResults())
                && System.nanoTime() - fromNanos < RESULTS_LIMIT_NANOS);
        isCounting = false;
        double seconds = (System.nanoTime() - fromNanos) / (double) SECOND;
        measurementListener.ends();
        isOver = true;
        awaitAll();
        Histogram all = new Histogram(3);
        long answers = 0;
        long errors = 0;
        for (ConnectionLoad connectionLoad : connectionLoads) {
            all.add(connectionLoad.micros);
            answers += connectionLoad.answers;
            errors += connectionLoad.errors;
        }
        return new LoadResult(seconds, answers, all, errors);
    }

    /// Sleeps for the given time. It parks in a loop, because a thread may wake up early.
    private static void await(double seconds) {
        long endNanos = System.nanoTime() + (long) (seconds * SECOND);
        for (long left = endNanos - System.nanoTime(); left > 0; left = endNanos - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    private interface Start {
        void on(ConnectionLoad connectionLoad);
    }

    private void startAll(Start start) {
        for (int i = 0; i < loadProfile.outstanding(); i++) {
            underWay.register();
            start.on(connectionLoads.get(i % connectionLoads.size()));
        }
    }

    private void next(ConnectionLoad connectionLoad) {
        if (isOver) {
            underWay.arriveAndDeregister();
        } else {
            connectionLoad.ask(
                    loadProfile.workload().pick(connectionLoad.random),
                    connectionLoad.random.nextLong(loadProfile.keys()),
                    System.nanoTime(),
                    () -> next(connectionLoad));
        }
    }

    /// Sends requests at the fixed rate. At the limit of outstanding requests, further requests
    /// wait, and that wait counts as latency.
    private void pace() {
        SplittableRandom random = new SplittableRandom(connectionLoads.size());
        AtomicInteger permits = new AtomicInteger(loadProfile.outstanding());
        long stepNanos = Math.max(1, (long) (SECOND / loadProfile.rate()));
        long dueNanos = System.nanoTime();
        for (int i = 0; !isOver; i = (i + 1) % connectionLoads.size()) {
            dueNanos += stepNanos;
            while (System.nanoTime() - dueNanos < 0 || permits.get() <= 0 && !isOver) {
                LockSupport.parkNanos(Math.clamp(dueNanos - System.nanoTime(), 1_000, 1_000_000));
            }
            underWay.register();
            permits.decrementAndGet();
            connectionLoads
                    .get(i)
                    .ask(loadProfile.workload().pick(random), random.nextLong(loadProfile.keys()), dueNanos, () -> {
                        permits.incrementAndGet();
                        underWay.arriveAndDeregister();
                    });
        }
    }

    private void awaitAll() {
        underWay.arriveAndAwaitAdvance();
    }
}
