package io.althing.feature.kubernetes.controller;

import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.store.data.Limit;
import io.althing.store.share.FairShares;
import io.althing.store.share.FairSlots;
import io.althing.store.share.RoundRobinQueue;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The work queue of one reconciler. A key is queued at most once, and is not handed out again
/// while it is being reconciled. A key that fails is retried with exponential back-off.
///
/// The teams that own the namespaces of the keys take turns, and have shares of all limits.
/// A queue needs a limit, unless a quota limits the number of its objects: see [#limit].
final class KeyedWork {
    @Limit(
            of = "objects that one Kubernetes controller reconciles at the same time",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "the others wait")
    private static final int RUNNING_MAX = 16;

    private static final long FIRST_BACK_OFF_MILLIS = 10;
    private static final long BACK_OFF_MILLIS_MAX = 30_000;

    private record Delayed(long dueMillis, ObjectKey key, String owner) {}

    private final UnaryOperator<String> ownerOfNamespace;
    private final RoundRobinQueue<ObjectKey> ready = new RoundRobinQueue<>();
    private final FairSlots runningSlots = new FairSlots(RUNNING_MAX);
    private final FairSlots delayedSlots = new FairSlots(Long.MAX_VALUE);

    /// The owners of the keys that are ready or running.
    private final Map<ObjectKey, String> owners = new HashMap<>();

    /// The keys that are being reconciled. The value is true if the key was added again in the
    /// meantime.
    private final Map<ObjectKey, Boolean> running = new HashMap<>();

    private final NavigableSet<Delayed> delayed =
            new TreeSet<>(Comparator.comparingLong(Delayed::dueMillis).thenComparing(Delayed::key));
    private final Map<ObjectKey, Delayed> delayOf = new HashMap<>();
    private final Map<ObjectKey, Integer> failures = new HashMap<>();

    /// The keys that are not handed out before some time; see [#rest].
    private final Map<ObjectKey, Long> restsUntilMillis = new HashMap<>();

    private int keysMax = Integer.MAX_VALUE;
    private Predicate<String> isPaused = _ -> false;
    private FairSweep sweep;

    private long nextSweepMillis = Long.MAX_VALUE;

    KeyedWork(UnaryOperator<String> ownerOfNamespace) {
        this.ownerOfNamespace = ownerOfNamespace;
        this.sweep = new FairSweep(Stream::empty, ownerOfNamespace, _ -> true);
    }

    /// Limits the number of keys that are ready, and of those that are delayed. A key that does not
    /// fit is dropped, and a later *sweep* finds it again. A sweep is a lazy stream of all keys
    /// that may need work. The queue consumes it only as fast as the keys are reconciled.
    void limit(int max, Supplier<Stream<ObjectKey>> allKeys) {
        keysMax = max;
        sweep = new FairSweep(allKeys, ownerOfNamespace, this::needsKeysFromSweep);
    }

    /// Hands out no keys of an owner while that owner is paused.
    void pauseWhile(Predicate<String> isOwnerPaused) {
        isPaused = isOwnerPaused;
    }

    /// Starts a sweep as soon as the current one, if there is one, has ended.
    void sweepAgain() {
        nextSweepMillis = 0;
    }

    /// Adds a key, and returns false if it had to be left to a sweep.
    boolean add(ObjectKey key) {
        if (running.replace(key, true) != null || owners.containsKey(key)) {
            return true;
        } else if (restsUntilMillis.get(key) instanceof Long untilMillis) {
            addAt(key, untilMillis);
            return true;
        }
        String owner = ownerOfNamespace.apply(key.namespace());
        if (ready.isFullFor(owner, keysMax)) {
            if (!delayOf.containsKey(key)) {
                failures.remove(key);
            }
            sweep.request(owner);
            return false;
        }
        owners.put(key, owner);
        ready.add(owner, key);
        return true;
    }

    private void continueSweep(long nowMillis) {
        if (nextSweepMillis <= nowMillis) {
            sweep.request(FairShares.NO_OWNER);
            nextSweepMillis = Long.MAX_VALUE;
        }
        try {
            sweep.advance(this::add);
        } catch (RuntimeException e) {
            nextSweepMillis = Math.min(nextSweepMillis, nowMillis + BACK_OFF_MILLIS_MAX);
            throw e;
        }
    }

    /// A sweep adds only a few keys of each owner at a time, so that new changes still fit.
    private boolean needsKeysFromSweep(String owner) {
        return ready.countOf(owner) < Math.min(RUNNING_MAX, keysMax / 2) && !ready.isFullFor(owner, keysMax);
    }

    /// Schedules a key for a later time. If it is already scheduled, the earlier time wins. Handing
    /// the key out cancels the schedule.
    void addAt(ObjectKey key, long dueMillis) {
        Delayed old = delayOf.get(key);
        if (old == null || dueMillis < old.dueMillis) {
            cancelDelay(key);
            var delay = new Delayed(dueMillis, key, ownerOfNamespace.apply(key.namespace()));
            delayedSlots.add(delay.owner, 1);
            delayOf.put(key, delay);
            delayed.add(delay);
        }
        if (delayOf.size() > keysMax) {
            // Drop the largest owner's last key. The sweep comes somewhat later, so that it serves many keys.
            String largest = delayedSlots.largestOwner();
            Delayed last = delayed.reversed().stream()
                    .filter(each -> each.owner.equals(largest))
                    .findFirst()
                    .orElseThrow();
            cancelDelay(last.key);
            failures.remove(last.key);
            nextSweepMillis = Math.min(nextSweepMillis, last.dueMillis + BACK_OFF_MILLIS_MAX);
        }
    }

    private void cancelDelay(ObjectKey key) {
        Delayed old = delayOf.remove(key);
        if (old != null) {
            delayed.remove(old);
            delayedSlots.release(old.owner);
        }
    }

    /// Returns the next key to reconcile, or null if none is ready or too many are running. The key
    /// counts as running until [#end] is called.
    @Nullable
    ObjectKey take(long nowMillis) {
        restsUntilMillis.values().removeIf(untilMillis -> untilMillis <= nowMillis);
        while (!delayed.isEmpty() && delayed.first().dueMillis <= nowMillis) {
            ObjectKey key = delayed.first().key;
            cancelDelay(key);
            add(key);
        }
        continueSweep(nowMillis);
        String owner = ready.nextOwner(runningSlots, isPaused);
        if (owner == null) {
            return null;
        }
        ObjectKey key = ready.removeFirst(owner);
        runningSlots.add(owner, 1);
        cancelDelay(key);
        running.put(key, false);
        return key;
    }

    /// Marks the reconcile of a key as finished, and schedules a retry if it failed. Returns the
    /// number of consecutive failures.
    int end(ObjectKey key, boolean hasFailed, long nowMillis) {
        runningSlots.release(Objects.requireNonNull(owners.remove(key)));
        if (Boolean.TRUE.equals(running.remove(key))) {
            add(key);
        }
        if (!hasFailed) {
            failures.remove(key);
            return 0;
        }
        int count = failures.merge(key, 1, Integer::sum);
        addAt(key, nowMillis + Math.min(BACK_OFF_MILLIS_MAX, FIRST_BACK_OFF_MILLIS << Math.min(count - 1, Short.SIZE)));
        return count;
    }

    /// Keeps a running key from being handed out again before some time. If the key is added in the
    /// meantime, it waits until then. Of several times, the latest counts.
    void rest(ObjectKey key, long untilMillis) {
        restsUntilMillis.merge(key, untilMillis, Math::max);
    }

    /// Moves the retry of a key whose reconcile was too expensive to the end of the back-off,
    /// because quick retries would repeat the cost. A change still adds the key at once.
    void retryLate(ObjectKey key, long nowMillis) {
        cancelDelay(key);
        addAt(key, nowMillis + BACK_OFF_MILLIS_MAX);
    }

    /// Returns the time at which [#take] should be called next: 0 for now, and [Long#MAX_VALUE] if
    /// nothing is scheduled.
    long dueMillis() {
        if (ready.nextOwner(runningSlots, isPaused) != null || sweep.canAdvance()) {
            return 0;
        }
        return Math.min(delayed.isEmpty() ? Long.MAX_VALUE : delayed.first().dueMillis, nextSweepMillis);
    }

    int waiting() {
        return ready.size();
    }
}
