package io.althing.platform.activity;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.store.data.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;

/// Estimates which keys get the most requests. It counts the key of one request in [#SAMPLED], and
/// reports on the current minute and the one before.
///
/// Thread-safe. If the lock is busy, a sample is dropped, so that no request ever waits.
public final class HotKeys {
    /// Longer keys are truncated.
    public static final int KEY_BYTES_MAX = 128;

    /// The number of keys that are tracked. A key is certain to be tracked if its share of the
    /// sampled requests is above `1 / CAPACITY`.
    static final int CAPACITY = 128;

    /// One in this many requests is sampled. It must be a power of two.
    static final int SAMPLED = 32;

    static final long PERIOD_NANOS = 60_000_000_000L;
    private static final int REPORTED_MAX = 64;

    /// The estimate for one hot key.
    ///
    /// @param requests the estimated number of requests, as an upper bound
    /// @param error how much `requests` may be too high, apart from the sampling error
    /// @param writesPercent the share of writes among the counted requests
    public record Entry(Bytes key, long requests, long error, int writesPercent) {}

    /// The hot keys of a period.
    ///
    /// @param requests the estimated number of all requests in the period
    /// @param seconds the length of the period
    public record Report(List<Entry> keys, long requests, long seconds) {}

    /// Guards the fields below.
    private final ReentrantLock lock = new ReentrantLock();

    @GuardedBy("lock")
    private HeavyHitters<Bytes> before = new HeavyHitters<>(CAPACITY);

    @GuardedBy("lock")
    private HeavyHitters<Bytes> present = new HeavyHitters<>(CAPACITY);

    @GuardedBy("lock")
    private long presentNanos;

    @GuardedBy("lock")
    private long beforeNanos;

    public HotKeys(long nowNanos) {
        presentNanos = nowNanos;
        beforeNanos = nowNanos;
    }

    /// Decides at random whether to sample a request. If it returns true, call [#count]. It is
    /// thread-safe and takes a few nanoseconds.
    public static boolean isSampled() {
        return (ThreadLocalRandom.current().nextInt() & SAMPLED - 1) == 0;
    }

    /// Counts the key of a sampled request.
    public void count(byte[] key, boolean isWrite, long nowNanos) {
        if (lock.tryLock()) {
            try {
                rotate(nowNanos);
                present.add(Bytes.wrap(key.length > KEY_BYTES_MAX ? Arrays.copyOf(key, KEY_BYTES_MAX) : key), isWrite);
            } finally {
                lock.unlock();
            }
        }
    }

    @GuardedBy("lock")
    private void rotate(long nowNanos) {
        if (nowNanos - presentNanos < PERIOD_NANOS) {
            return;
        }
        boolean isLongAgo = nowNanos - presentNanos >= 2 * PERIOD_NANOS;
        before = isLongAgo ? new HeavyHitters<>(CAPACITY) : present;
        beforeNanos = isLongAgo ? nowNanos : presentNanos;
        present = new HeavyHitters<>(CAPACITY);
        presentNanos = nowNanos;
    }

    /// Returns up to 64 hot keys, most requested first.
    public Report report(long nowNanos) {
        lock.lock();
        try {
            rotate(nowNanos);
            var together = new HeavyHitters.Sum<Bytes>();
            together.add(before);
            together.add(present);
            List<Entry> hot = together.hitters().stream()
                    .limit(REPORTED_MAX)
                    .map(each -> new Entry(each.item(), each.count() * SAMPLED, each.error() * SAMPLED, (int)
                            (100 * each.marked() / Math.max(1, each.count() - each.error()))))
                    .toList();
            long seconds = (nowNanos - beforeNanos) / 1_000_000_000L;
            return new Report(hot, (before.total() + present.total()) * SAMPLED, seconds);
        } finally {
            lock.unlock();
        }
    }
}
