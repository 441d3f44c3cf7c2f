package io.althing.feature.messaging.state;

import java.time.Duration;

/// Ends of the delays that clients ask for. They can ask for any: without a limit the end can be
/// negative, and then it is always due and never reached.
final class Delays {
    /// For messages that a consumer neither acknowledges nor gives back, and for checks of a sender.
    static final long ANSWER_MAX = Duration.ofDays(1).toMillis();

    static final long RETRY_MAX = MessagingOperation.Publish.DELAY_MILLIS_MAX;

    static final long RETENTION_MAX = 100 * MessagingOperation.Publish.DELAY_MILLIS_MAX;

    private Delays() {}

    static long end(long nowMillis, long delayMillis, long delayMillisMax) {
        return nowMillis + Math.clamp(delayMillis, 0, delayMillisMax);
    }
}
