package io.althing.feature.transactions.service;

import java.util.HashMap;
import java.util.Map;

/// Limits how many calls to each participant start within one clock second. Without this limit, a
/// participant that recovers from a failure would be flooded with all the calls that have waited.
/// Not thread-safe.
final class CallRates {
    private static final long SECOND_MILLIS = 1_000;

    private final Map<String, Integer> begun = new HashMap<>();
    private final int perSecondMax;
    private long second;
    private boolean isReached;

    CallRates(int perSecondMax) {
        this.perSecondMax = perSecondMax;
    }

    /// Resets the counts if the current second has changed, including when the clock was set back.
    void advance(long nowMillis) {
        if (nowMillis / SECOND_MILLIS != second) {
            second = nowMillis / SECOND_MILLIS;
            begun.clear();
            isReached = false;
        }
    }

    /// Returns how many more calls to a participant may start in this second.
    int free(String participant) {
        return Math.max(0, perSecondMax - begun.getOrDefault(participant, 0));
    }

    void count(String participant) {
        isReached |= begun.merge(participant, 1, Integer::sum) >= perSecondMax;
    }

    /// Returns when participants that have reached the limit may be called again, or
    /// `Long.MAX_VALUE` if none has reached it.
    long nextMillis() {
        return isReached ? (second + 1) * SECOND_MILLIS : Long.MAX_VALUE;
    }
}
