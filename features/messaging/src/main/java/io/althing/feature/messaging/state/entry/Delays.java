package io.althing.feature.messaging.state.entry;

import io.althing.feature.messaging.state.model.Topic;
import io.althing.store.module.Workspace;
import java.time.Duration;

/// Computes the end times of delays that clients request, and caps the delays. Without a cap, an
/// end time could overflow to a negative number, and its timer would always look due but never run.
public final class Delays {
    /// The longest time to wait for a consumer's acknowledgement, or before a sender is asked about
    /// a prepared message.
    public static final long ANSWER_MAX = Duration.ofDays(1).toMillis();

    public static final long RETRY_MAX = 365 * 86_400_000L;

    public static final long RETENTION_MAX = 100 * RETRY_MAX;

    private Delays() {}

    /// Returns the end time of a delay that starts now, with the delay capped at `delayMillisMax`.
    public static long end(Workspace keys, long delayMillis, long delayMillisMax) {
        return keys.timeAfter(Math.clamp(delayMillis, 0, delayMillisMax));
    }

    /// Returns the steady time at which the retention of messages ends that were stored at a
    /// timestamp.
    public static long retentionEnd(Workspace keys, long storedMillis, Topic topic) {
        return keys.time().endOf(storedMillis, Math.clamp(topic.retentionMillis(), 0, RETENTION_MAX));
    }
}
