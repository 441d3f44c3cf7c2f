package io.althing.client.keys;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.client.kv.Bytes;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Remembers the keys on which the steps of one consumer have had conflicts, so that its next steps
/// wait for the locks of these keys instead. Thread-safe.
///
/// It also chooses the length of a *turn*, which is how long a step may wait for locks and hold them.
/// A turn should be short, because the lock of a step that hangs or crashes stays until its turn
/// ends. But it must cover the wait and the run of the handler, so it adapts to the last step.
final class HotKeys {
    private static final int KEYS_MAX = 64;
    private static final long TURN_MILLIS_MIN = 10_000;

    /// The cluster rejects a deadline that is more than two minutes away.
    private static final long TURN_MILLIS_MAX = 100_000;

    /// How many times as long as the last step a turn is.
    private static final int TURN_FACTOR = 3;

    private final long turnMillisMax;

    /// For each key, the time until which it is hot. The key with the oldest conflict comes first.
    @GuardedBy("this")
    private final Map<Bytes, Long> hotUntilNanos = new LinkedHashMap<>();

    private volatile long lastStepMillis;

    /// Creates an empty set.
    ///
    /// @param processingTime limits a turn, because a step cannot commit after this time
    HotKeys(Duration processingTime) {
        this.turnMillisMax = Math.min(TURN_MILLIS_MAX, processingTime.toMillis());
    }

    /// Records a conflict. The key then is hot for the length of one turn.
    synchronized void add(Bytes key, long nowNanos) {
        hotUntilNanos.remove(key);
        hotUntilNanos.put(key, nowNanos + TimeUnit.MILLISECONDS.toNanos(turnMillis()));
        if (hotUntilNanos.size() > KEYS_MAX) {
            hotUntilNanos.remove(hotUntilNanos.keySet().iterator().next());
        }
    }

    synchronized boolean contains(Bytes key, long nowNanos) {
        Long untilNanos = hotUntilNanos.get(key);
        return untilNanos != null && nowNanos - untilNanos < 0;
    }

    /// Records how long an attempt of a step has waited and run.
    void stepTook(long millis) {
        lastStepMillis = millis;
    }

    long turnMillis() {
        return Math.min(turnMillisMax, Math.max(TURN_MILLIS_MIN, TURN_FACTOR * lastStepMillis));
    }
}
