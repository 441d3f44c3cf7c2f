package io.althing.platform.activity;

import io.althing.store.data.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// The latest slow requests. Any thread; other requests only cost a comparison.
public final class SlowRequests {
    public static final int CAPACITY = 256;

    /// Longer keys are truncated.
    public static final int KEY_BYTES_MAX = 64;

    /// @param call such as `etcdserverpb.KV/Range`
    /// @param key the beginning of the key it was about; empty if it was about none
    /// @param isPrefix whether the key is truncated, or the request has more keys
    /// @param user empty for an anonymous caller
    /// @param beganNanos by the monotonic clock
    /// @param status gRPC's name of the outcome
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

    /// @param slowNanos the least duration of a slow request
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

    /// The newest first.
    public synchronized List<Entry> entries() {
        return new ArrayList<>(entries);
    }

    /// The number of all slow requests so far.
    public synchronized long total() {
        return total;
    }
}
