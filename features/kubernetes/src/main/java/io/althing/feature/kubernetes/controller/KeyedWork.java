package io.althing.feature.kubernetes.controller;

import io.althing.feature.kubernetes.object.ObjectKey;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The keys that one reconciler has to examine. A key waits at most once, and is not handed out while
/// its last reconcile is under way.
final class KeyedWork {
    private static final int RUNNING_MAX = 16;
    private static final long FIRST_BACK_OFF_MILLIS = 10;
    private static final long BACK_OFF_MILLIS_MAX = 30_000;

    private record Delayed(long dueMillis, ObjectKey key) {}

    private final LinkedHashSet<ObjectKey> ready = new LinkedHashSet<>();

    /// Whether each running key was added again.
    private final Map<ObjectKey, Boolean> running = new HashMap<>();

    private final NavigableSet<Delayed> delayed =
            new TreeSet<>(Comparator.comparingLong(Delayed::dueMillis).thenComparing(Delayed::key));
    private final Map<ObjectKey, Delayed> delayOf = new HashMap<>();
    private final Map<ObjectKey, Integer> failures = new HashMap<>();

    void add(ObjectKey key) {
        if (running.replace(key, true) == null) {
            ready.add(key);
        }
    }

    /// The earliest time of a key counts. The next reconcile of the key cancels it.
    void addAt(ObjectKey key, long dueMillis) {
        Delayed old = delayOf.get(key);
        if (old == null || dueMillis < old.dueMillis) {
            cancelDelay(key);
            var delay = new Delayed(dueMillis, key);
            delayOf.put(key, delay);
            delayed.add(delay);
        }
    }

    private void cancelDelay(ObjectKey key) {
        Delayed old = delayOf.remove(key);
        if (old != null) {
            delayed.remove(old);
        }
    }

    /// Returns the next key, which runs until [#end], or null.
    @Nullable
    ObjectKey take(long nowMillis) {
        while (!delayed.isEmpty() && delayed.first().dueMillis <= nowMillis) {
            ObjectKey key = delayed.first().key;
            cancelDelay(key);
            add(key);
        }
        if (!canStart()) {
            return null;
        }
        ObjectKey key = ready.removeFirst();
        cancelDelay(key);
        running.put(key, false);
        return key;
    }

    /// Returns how often the key has failed in a row.
    int end(ObjectKey key, boolean hasFailed, long nowMillis) {
        if (Boolean.TRUE.equals(running.remove(key))) {
            ready.add(key);
        }
        if (!hasFailed) {
            failures.remove(key);
            return 0;
        }
        int count = failures.merge(key, 1, Integer::sum);
        addAt(key, nowMillis + Math.min(BACK_OFF_MILLIS_MAX, FIRST_BACK_OFF_MILLIS << Math.min(count - 1, Short.SIZE)));
        return count;
    }

    /// Returns when [#take] has to be called; [Long#MAX_VALUE] for never.
    long dueMillis() {
        if (canStart()) {
            return 0;
        }
        return delayed.isEmpty() ? Long.MAX_VALUE : delayed.first().dueMillis;
    }

    private boolean canStart() {
        return !ready.isEmpty() && running.size() < RUNNING_MAX;
    }

    int waiting() {
        return ready.size();
    }
}
