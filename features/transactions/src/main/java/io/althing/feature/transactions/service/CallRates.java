package io.althing.feature.transactions.service;

import java.util.HashMap;
import java.util.Map;

/// Limits how many calls to each participant begin in one second of the clock. Without it, a participant
/// that is back after a failure gets all calls that have waited as fast as it responds. For one thread.
final class CallRates {
    private static final long SECOND_MILLIS = 1_000;

    private final Map<String, Integer> begun = new HashMap<>();
    private final int perSecondMax;
    private long second;
    private boolean isReached;

    CallRates(int perSecondMax) {
        this.perSecondMax = perSecondMax;
    }

    /// Forgets the calls of other seconds, also if the clock was set back.
    void advance(long nowMillis) {
        if (nowMillis / SECOND_MILLIS != second) {
            second = nowMillis / SECOND_MILLIS;
            begun.clear();
            isReached = false;
        }
    }

    /// Returns how many further calls of a participant can begin in this second.
    int free(String participant) {
        return Math.max(0, perSecondMax - begun.getOrDefault(participant, 0));
    }

    void count(String participant) {
        isReached |= begun.merge(participant, 1, Integer::sum) >= perSecondMax;
    }

    /// Returns when participants at the limit can be called again; `Long.MAX_VALUE` if there is none.
    long nextMillis() {
        return isReached ? (second + 1) * SECOND_MILLIS : Long.MAX_VALUE;
    }
}
