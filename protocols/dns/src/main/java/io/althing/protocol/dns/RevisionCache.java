package io.althing.protocol.dns;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A value that is computed from all nodes, for the few queries that need it.
/// However often these change, computing it takes at most a tenth of the time of a thread. So it may
/// be outdated by ten times what one computation takes. For one thread.
final class RevisionCache<T> {
    private static final int PAUSE_FACTOR = 10;

    private @Nullable T value;
    private long revision;
    private long endNanos;
    private long tookNanos;

    /// @param current the revision of the last change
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
