package io.althing.platform.activity;

import io.althing.store.data.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// Keeps the most recent slow requests of a member, up to [#CAPACITY]. Thread-safe.
public final class SlowRequests {
    public static final int CAPACITY = 256;

    /// Longer keys are truncated.
    public static final int KEY_BYTES_MAX = 64;

    /// One slow request.
    ///
    /// @param call the name of the method, such as `etcdserverpb.KV/Range`
    /// @param key the beginning of the request's key; empty if it had no key
    /// @param isPrefix whether the key is truncated, or the request has more keys
    /// @param user the caller's name; empty for an anonymous caller
    /// @param beganNanos when the request began, by the monotonic clock
    /// @param status the name of the gRPC status code with which the request ended
    public record Entry(
            String call,
            Bytes key,
            boolean isPrefix,
            String user,
            long endedMillis,
            long beganNanos,
            long tookNanos,
            String status) {}

    private final long slowNanos;
    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private long total;

    /// @param slowNanos a request that takes at least this long counts as slow
    public SlowRequests(long slowNanos) {
        this.slowNanos = slowNanos;
    }

    public long slowNanos() {
        return slowNanos;
    }

    public synchronized void add(Entry entry) {
        total++;
        if (entries.size() == CAPACITY) {
            entries.removeLast();
        }
        entries.addFirst(entry);
    }

    /// Returns a copy of the stored requests, newest first.
    public synchronized List<Entry> entries() {
        return new ArrayList<>(entries);
    }

    /// Returns the number of all slow requests so far, including those that are no longer stored.
    public synchronized long total() {
        return total;
    }
}
