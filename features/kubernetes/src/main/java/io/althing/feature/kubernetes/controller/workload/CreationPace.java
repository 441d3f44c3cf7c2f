package io.althing.feature.kubernetes.controller.workload;

import java.util.HashMap;
import java.util.Map;

/// Limits how fast one controller creates pods for all workloads of a team together. It is a token
/// bucket for each team, in which a workload that must wait reserves its turn.
final class CreationPace {
    /// This is 50 typical pods per second, which is twice the pace of a single large workload.
    private static final int BYTES_PER_MILLI = 2 << 10;

    private static final long BURST_MILLIS = 8_000;

    /// Up to four typical pods never wait, so that a lost pod is replaced at once.
    private static final long FREE_MILLIS = 80;

    /// No turn is reserved further ahead, so deleted workloads do not delay others for long. An
    /// unused turn expires after the same time.
    private static final long HORIZON_MILLIS = 30_000;

    private record Turn(long dueMillis, long costMillis) {}

    /// For each team, the time at which its bucket is full again.
    private final Map<String, Long> refilledMillis = new HashMap<>();

    private final Map<String, Turn> turns = new HashMap<>();

    /// Returns 0 if the workload may create its pods now, or else the milliseconds after which it
    /// must ask again.
    ///
    /// @param bytes the estimated work for these pods
    long acquire(String team, String workload, long bytes, long nowMillis) {
        long costMillis = bytes / BYTES_PER_MILLI;
        if (costMillis <= FREE_MILLIS) {
            return 0;
        }
        refilledMillis.values().removeIf(millis -> millis <= nowMillis);
        turns.values().removeIf(turn -> turn.dueMillis + HORIZON_MILLIS < nowMillis);
        long refilled = refilledMillis.getOrDefault(team, nowMillis);
        Turn turn = turns.getOrDefault(workload, new Turn(refilled - BURST_MILLIS, 0));
        long waitMillis = Math.max(0, turn.dueMillis - nowMillis);
        if (waitMillis > HORIZON_MILLIS) {
            return HORIZON_MILLIS;
        }
        // A workload can grow while it waits, and then pays the difference.
        long paidMillis = Math.max(costMillis, turn.costMillis);
        refilledMillis.put(team, refilled + paidMillis - turn.costMillis);
        if (waitMillis == 0) {
            turns.remove(workload);
        } else {
            turns.put(workload, new Turn(turn.dueMillis, paidMillis));
        }
        return waitMillis;
    }
}
