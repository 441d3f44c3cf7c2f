package io.althing.feature.messaging.state;

import io.althing.store.module.Workspace;
import java.time.Duration;

/// Ends of the delays that clients ask for. They can ask for any: without a limit the end can be
/// negative, and then it is always due and never reached.
final class Delays {
    /// For messages that a consumer neither acknowledges nor gives back, and for checks of a sender.
    static final long ANSWER_MAX = Duration.ofDays(1).toMillis();

    static final long RETRY_MAX = MessagingOperation.Publish.DELAY_MILLIS_MAX;

    static final long RETENTION_MAX = 100 * MessagingOperation.Publish.DELAY_MILLIS_MAX;

    private Delays() {}

    /// Returns the end of a delay that begins now.
    static long end(Workspace keys, long delayMillis, long delayMillisMax) {
        return keys.timeAfter(Math.clamp(delayMillis, 0, delayMillisMax));
    }

    static long end(long startMillis, long delayMillis, long delayMillisMax) {
        return startMillis + Math.clamp(delayMillis, 0, delayMillisMax);
    }
}
