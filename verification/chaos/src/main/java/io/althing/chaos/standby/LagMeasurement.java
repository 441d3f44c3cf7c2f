package io.althing.chaos.standby;

import io.althing.client.error.UnavailableException;
import io.althing.client.kv.Get;
import io.althing.client.standby.Standbys;
import io.althing.testkit.load.LoadDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// Measures how long after its acknowledgement a write can be read at the standby, under a steady
/// load, and then how long a switch and a promotion take.
final class LagMeasurement {

    private static final int WRITES_PER_SECOND = 2_000;
    private static final int KEYS = 10_000;
    private static final String VALUE = "v".repeat(256);
    private static final int IN_FLIGHT_MAX = 2_000;
    private static final Duration WARM_UP = Duration.ofSeconds(30);
    private static final Duration MEASURED = Duration.ofSeconds(30);
    private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(20);
    private static final Duration LAG_MAX = Duration.ofSeconds(1);
    private static final Duration PROMOTION_MAX = Duration.ofSeconds(10);

    private final Site primary;
    private final Site standby;
    private final Consumer<String> out;

    /// The times at which the writes that the standby still lacks were acknowledged, by revision.
    private final ConcurrentSkipListMap<Long, Long> acknowledged = new ConcurrentSkipListMap<>();

    private final AtomicLong writes = new AtomicLong();

    LagMeasurement(Site primary, Site standby, Consumer<String> out) {
        this.primary = primary;
        this.standby = standby;
        this.out = out;
    }

    /// Returns whether the load was reached, and the lag and the promotion met their targets.
    boolean run() {
        visibleRevision();
        // The warm-up has its own load, so that its backlog does not raise the measured rate.
        try (var _ = startWrites()) {
            sample(WARM_UP);
        }
        LoadDriver load = startWrites();
        long writesBefore = writes.get();
        List<Long> lags = sample(MEASURED);
        long rate = (writes.get() - writesBefore) / MEASURED.toSeconds();
        out.accept(String.format(
                Locale.ROOT,
                "%,d writes/s of %d bytes, 50 ms round trip: lag median %d ms, 99th percentile %d ms, maximum %d ms",
                rate,
                VALUE.length(),
                lags.get(lags.size() / 2),
                lags.get(lags.size() * 99 / 100),
                lags.getLast()));

        primary.killAll();
        load.close();
        long beganNanos = System.nanoTime();
        Standbys standbys = standby.client().standbys();
        standbys.promote(standbys.status().await().lockWait(), false).await();
        long promotionMillis = untilFirstWrite(standby, beganNanos);
        out.accept("promotion after the primary was killed, until the first write: " + promotionMillis + " ms");

        StandbyChaos.rejoin(primary, standby);
        beganNanos = System.nanoTime();
        primary.client().standbys().switchOver().await();
        out.accept("planned switch back, until the first write: " + untilFirstWrite(primary, beganNanos) + " ms");
        return rate >= WRITES_PER_SECOND * 0.98
                && lags.getLast() < LAG_MAX.toMillis()
                && promotionMillis < PROMOTION_MAX.toMillis();
    }

    private static long untilFirstWrite(Site site, long beganNanos) {
        site.client().kv().put("first", "write").await();
        return (System.nanoTime() - beganNanos) / 1_000_000;
    }

    /// A failed write only lowers the reported rate.
    private LoadDriver startWrites() {
        var sent = new AtomicLong();
        LoadDriver.Request put = _ -> primary.client()
                .kv()
                .put("load/" + sent.getAndIncrement() % KEYS, VALUE)
                .future()
                .thenAccept(written -> {
                    writes.incrementAndGet();
                    acknowledged.put(written.revision(), System.nanoTime());
                });
        return new LoadDriver(IN_FLIGHT_MAX, WRITES_PER_SECOND, put, (_, _) -> {});
    }

    /// Returns the sorted samples in milliseconds. Each is the age of the oldest acknowledged write
    /// that a read at the standby has not seen.
    private List<Long> sample(Duration duration) {
        List<Long> lags = new ArrayList<>();
        for (long endNanos = System.nanoTime() + duration.toNanos(); endNanos - System.nanoTime() > 0; ) {
            acknowledged.headMap(visibleRevision(), true).clear();
            Map.Entry<Long, Long> oldest = acknowledged.firstEntry();
            lags.add(oldest == null ? 0 : (System.nanoTime() - oldest.getValue()) / 1_000_000);
            LockSupport.parkNanos(SAMPLE_INTERVAL.toNanos());
        }
        Collections.sort(lags);
        return lags;
    }

    /// Returns the revision that a read at the standby sees. A read that times out sees nothing,
    /// and so counts as lag.
    private long visibleRevision() {
        try {
            return standby.client()
                    .kv()
                    .get(Get.key("load/0").allowStale())
                    .await()
                    .revision();
        } catch (UnavailableException _) {
            return 0;
        }
    }
}
