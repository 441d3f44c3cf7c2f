package io.althing.platform.usage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.store.auth.UserLimits;

/// A token bucket that allows a burst of one second's tokens. It can go into debt, because the size
/// of a response is known only after the request was admitted. Thread-safe.
final class TokenBucket {
    private static final double NANOS_PER_SECOND = 1e9;

    /// The upper bound for a reported debt. A longer one would overflow when it is added to the
    /// current time.
    private static final double DEBT_NANOS_MAX = 1e18;

    @GuardedBy("this")
    private long perSecond;

    @GuardedBy("this")
    private double tokens;

    @GuardedBy("this")
    private long filledNanos;

    /// Takes tokens, even if there are too few. Returns the nanoseconds until the debt is paid off,
    /// or 0 if there is no debt.
    ///
    /// @param count the number of tokens; a negative number returns tokens
    /// @param rate the tokens per second; when the rate changes, the bucket starts full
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
