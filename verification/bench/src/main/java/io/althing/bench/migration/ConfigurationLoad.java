package io.althing.bench.migration;

import io.althing.testkit.migration.StoreClient;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The clients of a `WriteLoad` on Nacos or Apollo, which may accept fewer writes than the load
/// offers.
///
/// In the source, the writers go as fast as it responds. In the cluster, they go as fast as the way
/// back can copy, because a rollback must wait until it has caught up. To find that rate, a thread
/// writes one more item, the *probe*, and measures when the source has it.
final class ConfigurationLoad implements AutoCloseable {
    /// More requests would only wait inside the source, where they delay those of the follower.
    private static final int SOURCE_REQUESTS_MAX = 4;

    private static final int RATE_MIN = 10;
    private static final Duration AFTER_REFUSAL = Duration.ofMillis(100);
    private static final Duration PROBE_PERIOD = Duration.ofMillis(500);
    private static final Duration PROBE_POLL = Duration.ofMillis(50);

    /// The rate rises while the probe needs less time than this.
    private static final Duration SHORT_DELAY = Duration.ofMillis(500);

    /// The rate falls if the probe needs more time than this.
    private static final Duration LONG_DELAY = Duration.ofSeconds(1);

    private final ConfigurationSystem old;
    private final int probe;
    private final int rateMax;
    private final Semaphore sourceRequests = new Semaphore(SOURCE_REQUESTS_MAX, true);
    private final Semaphore targetTurn = new Semaphore(1, true);

    /// When the last write to the cluster was due. Only the holder of `targetTurn` uses it.
    private long dueNanos = System.nanoTime();

    private volatile double rate;
    private volatile boolean isBehind;
    private volatile boolean hasSwitched;
    private volatile boolean isClosed;

    /// Creates the clients.
    ///
    /// @param items the number of the load's items
    /// @param rateMax the writes a second that the load offers
    ConfigurationLoad(ConfigurationSystem old, int items, int rateMax) {
        this.old = old;
        this.probe = items;
        this.rateMax = rateMax;
        this.rate = rateMax;
    }

    private void writeToSource(int item, @Nullable String value) throws IOException {
        sourceRequests.acquireUninterruptibly();
        try {
            // The deletion of an absent item writes nothing, so a closed source would not reject it.
            if (value == null && hasSwitched && old.isClosed()) {
                throw new StoreClient.Refused("the source is closed");
            }
            old.write(false, item, value);
        } finally {
            sourceRequests.release();
        }
    }

    private void awaitTurn() {
        targetTurn.acquireUninterruptibly();
        long periodNanos = (long) (1e9 / (isBehind ? Math.max(RATE_MIN, rate / 8) : rate));
        // A writer that the machine has delayed makes up for it.
        dueNanos = Math.max(dueNanos + periodNanos, System.nanoTime() - AFTER_REFUSAL.toNanos());
        LockSupport.parkNanos(dueNanos - System.nanoTime());
        targetTurn.release();
    }

    StoreClient client(boolean inCluster) {
        return new StoreClient() {
            @Override
            public long write(int item, @Nullable String value) throws IOException {
                try {
                    if (inCluster) {
                        awaitTurn();
                        old.write(true, item, value);
                        hasSwitched = true;
                    } else {
                        writeToSource(item, value);
                    }
                    return 0;
                } catch (Refused e) {
                    LockSupport.parkNanos(AFTER_REFUSAL.toNanos());
                    throw e;
                }
            }

            @Override
            public Map<String, String> folder(int first) throws IOException {
                return old.readFolder(inCluster, first);
            }

            @Override
            public Map<String, String> read(int item) throws IOException {
                return old.readItem(inCluster, item);
            }

            @Override
            public void fill(int from, int to, String value) throws IOException {
                throw new IOException("the source is filled in its database");
            }

            @Override
            public Lock lock() throws IOException {
                throw new IOException("configuration has no locks");
            }

            @Override
            public void close() {}
        };
    }

    /// Returns whether a side rejects a write because it is read-only.
    boolean isReadOnly(boolean inCluster) throws IOException {
        try {
            old.write(inCluster, inCluster ? probe : 0, "rejected");
            return false;
        } catch (StoreClient.Refused _) {
            return true;
        }
    }

    /// Sets the first rate for the cluster.
    void beginAt(long writesPerSecond) {
        rate = Math.max(RATE_MIN, writesPerSecond);
    }

    /// Adjusts the rate for the cluster from now on, until the cluster is read-only again.
    void adjustRate() {
        Thread.ofPlatform().daemon().start(() -> {
            for (long count = 0; !isClosed; count++) {
                LockSupport.parkNanos(PROBE_PERIOD.toNanos());
                try {
                    old.write(true, probe, "probe" + count);
                    awaitCopy("probe" + count);
                } catch (StoreClient.Refused _) {
                    return;
                } catch (IOException _) {
                    // The leader has been killed.
                }
            }
        });
    }

    private void awaitCopy(String value) {
        if (isCopiedWithin(SHORT_DELAY, value)) {
            rate = Math.min(Math.max(RATE_MIN, rateMax), 1.1 * rate);
        } else if (!isCopiedWithin(LONG_DELAY.minus(SHORT_DELAY), value)) {
            rate = Math.max(RATE_MIN, 0.8 * rate);
            while (!isCopiedWithin(LONG_DELAY, value) && !isClosed) {
                isBehind = true;
            }
            isBehind = false;
        }
    }

    private boolean isCopiedWithin(Duration limit, String value) {
        return Polling.isTrueWithin(
                limit,
                PROBE_POLL,
                () -> ConfigurationSystem.succeeds(
                        () -> old.readItem(false, probe).containsValue(value)));
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
