package io.althing.protocol.dns;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Caches a value that is expensive to compute, and recomputes it when the revision has changed.
/// After each computation it pauses for ten times as long as the computation took, and returns the
/// old value meanwhile. So frequent changes cost at most a tenth of the thread's time. Not
/// thread-safe.
final class RevisionCache<T> {
    private static final int PAUSE_FACTOR = 10;

    private @Nullable T value;
    private long revision;
    private long endNanos;
    private long tookNanos;

    /// Returns the cached value, or computes a new one.
    ///
    /// @param current the revision of the last change to the underlying data
    T get(long current, Supplier<T> compute) {
        T last = value;
        long begin = System.nanoTime();
        if (last != null && (revision == current || begin - endNanos < PAUSE_FACTOR * tookNanos)) {
            return last;
        }
        T next = compute.get();
        value = next;
        revision = current;
        endNanos = System.nanoTime();
        tookNanos = endNanos - begin;
        return next;
    }
}
