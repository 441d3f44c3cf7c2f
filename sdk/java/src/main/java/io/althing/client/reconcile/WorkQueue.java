package io.althing.client.reconcile;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/// A queue of keys that several threads process. A key is queued at most once, however often it is
/// added, and only one thread processes it at a time. A key that is added while it is being
/// processed is queued again afterwards. Thread-safe.
public final class WorkQueue<K> implements AutoCloseable {
    private static final long FIRST_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final int DOUBLINGS_MAX = 14;
    private static final Duration DELAY_MAX = Duration.ofDays(36_500);

    private record Due<K>(long nanos, long number, K key) {}

    // This object's monitor guards all fields.
    private final long startNanos = System.nanoTime();

    @GuardedBy("this")
    private final Set<K> ready = new LinkedHashSet<>();

    @GuardedBy("this")
    private final Set<K> active = new HashSet<>();

    @GuardedBy("this")
    private final Set<K> addedWhileActive = new HashSet<>();

    @GuardedBy("this")
    private final Map<K, Integer> failures = new HashMap<>();

    @GuardedBy("this")
    private final Map<K, Due<K>> dueByKey = new HashMap<>();

    @GuardedBy("this")
    private final TreeSet<Due<K>> delayed =
            new TreeSet<>(Comparator.<Due<K>>comparingLong(Due::nanos).thenComparingLong(Due::number));

    @GuardedBy("this")
    private long lastNumber;

    @GuardedBy("this")
    private boolean isClosed;

    /// Queues a key now, and cancels its pending delayed addition, if any.
    public synchronized void add(K key) {
        Due<K> due = dueByKey.remove(key);
        if (due != null) {
            delayed.remove(due);
        }
        if (!isClosed && (active.contains(key) ? addedWhileActive : ready).add(key)) {
            notifyAll();
        }
    }

    /// Queues a key after a delay. If the key is already scheduled for an earlier time, that time
    /// is kept.
    public synchronized void addAfter(K key, Duration delay) {
        long nanos = nowNanos() + (delay.compareTo(DELAY_MAX) < 0 ? delay : DELAY_MAX).toNanos();
        Due<K> known = dueByKey.get(key);
        if (isClosed || (known != null && known.nanos <= nanos)) {
            return;
        } else if (known != null) {
            delayed.remove(known);
        }
        Due<K> due = new Due<>(nanos, ++lastNumber, key);
        dueByKey.put(key, due);
        delayed.add(due);
        notifyAll();
    }

    /// Waits for the next key. No other thread receives that key until the caller calls [#done] or
    /// [#failed].
    ///
    /// @return the key; empty once the queue is closed
    public synchronized Optional<K> take() throws InterruptedException {
        while (!isClosed) {
            while (!delayed.isEmpty() && delayed.first().nanos <= nowNanos()) {
                add(delayed.first().key);
            }
            if (!ready.isEmpty()) {
                K key = ready.iterator().next();
                ready.remove(key);
                active.add(key);
                return Optional.of(key);
            } else if (delayed.isEmpty()) {
                wait();
            } else {
                TimeUnit.NANOSECONDS.timedWait(this, delayed.first().nanos - nowNanos());
            }
        }
        return Optional.empty();
    }

    /// Ends the work on a key, and forgets its failures.
    public synchronized void done(K key) {
        failures.remove(key);
        release(key);
    }

    /// Ends the work on a key, and schedules a retry. The delay starts at 5 ms and doubles with
    /// each consecutive failure, up to 82 s. Random jitter adds up to 25 %.
    ///
    /// @return the number of consecutive failures
    public synchronized int failed(K key) {
        int count = failures.merge(key, 1, Integer::sum);
        long nanos = FIRST_RETRY_NANOS << Math.min(count - 1, DOUBLINGS_MAX);
        addAfter(key, Duration.ofNanos(nanos + ThreadLocalRandom.current().nextLong(nanos / 4)));
        release(key);
        return count;
    }

    /// Returns the number of keys that wait for a thread, without the delayed ones.
    public synchronized int size() {
        return ready.size() + addedWhileActive.size();
    }

    /// Drops all keys, and ends all calls of [#take].
    @Override
    public synchronized void close() {
        isClosed = true;
        notifyAll();
    }

    @GuardedBy("this")
    private void release(K key) {
        active.remove(key);
        if (addedWhileActive.remove(key)) {
            add(key);
        }
    }

    private long nowNanos() {
        return System.nanoTime() - startNanos;
    }
}
