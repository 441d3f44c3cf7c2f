package io.althing.platform.usage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.store.auth.UserLimits;

/// A rate with a burst of one second. It can go into debt, because the size of a response is known only
/// afterwards. Any thread; its lock guards its fields.
final class TokenBucket {
    private static final double NANOS_PER_SECOND = 1e9;

    /// A longer debt would overflow a deadline.
    private static final double DEBT_NANOS_MAX = 1e18;

    @GuardedBy("this")
    private long perSecond;

    @GuardedBy("this")
    private double tokens;

    @GuardedBy("this")
    private long filledNanos;

    /// Takes tokens, and returns in how many nanoseconds the debt is paid; 0 if there is none.
    ///
    /// @param rate tokens a second; a new rate begins with a full bucket
    long take(long count, long rate, long nowNanos) {
        return rate == UserLimits.UNLIMITED ? 0 : takeLimited(count, rate, nowNanos);
    }

    private synchronized long takeLimited(long count, long rate, long nowNanos) {
        if (rate != perSecond) {
            perSecond = rate;
            tokens = (double) rate;
            filledNanos = nowNanos;
        } else if (nowNanos - filledNanos > 0) {
            tokens = Math.min((double) rate, tokens + (nowNanos - filledNanos) / NANOS_PER_SECOND * rate);
            filledNanos = nowNanos;
        }
        tokens -= (double) count;
        return tokens >= 0 ? 0 : (long) Math.min(-tokens / rate * NANOS_PER_SECOND, DEBT_NANOS_MAX);
    }
}
