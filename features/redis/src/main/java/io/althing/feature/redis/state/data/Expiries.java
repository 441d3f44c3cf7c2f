package io.althing.feature.redis.state.data;

import static io.althing.feature.redis.state.data.RedisTables.EXPIRIES;

import io.althing.platform.state.Timer;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.function.Consumer;

/// Interprets the *expiry* of a key, which is one number:
///
/// - 0 means that the key does not expire.
/// - A positive number is the last millisecond of a time to live, in steady time. At feature level
///   1, dates are stored like this too; see [FirstLevelExpiries].
/// - A negative number is a date that the client has given, as with `EXPIREAT`, plus [#DATES].
public final class Expiries {
    static final long DATES = Long.MIN_VALUE;

    private Expiries() {}

    /// Returns the expiry for a date. A date before 1970 becomes an expiry that is over.
    public static long ofDate(ClusterTime time, long dateMillis) {
        return time.isSteady() ? DATES + Math.max(0, dateMillis) : dateMillis;
    }

    /// Returns the last millisecond of a key in steady time. For a date, it holds only for now.
    public static long lastMillis(ClusterTime time, long expiry) {
        return isDate(time, expiry) ? time.expectedAt(expiry - DATES) : expiry;
    }

    /// Returns an expiry as a date, or 0 for none.
    public static long dateMillis(ClusterTime time, long expiry) {
        return isDate(time, expiry) ? expiry - DATES : time.dateOf(expiry);
    }

    /// Returns the milliseconds until an expiry. If the cluster is still holding back a jump of the
    /// clocks, that jump is not included.
    public static long remainingMillis(ClusterTime time, long expiry) {
        if (time.isSteady() && expiry > 0) {
            return expiry - time.millis();
        }
        var now = time.dates();
        long dateMillis = dateMillis(time, expiry);
        boolean includesStep = dateMillis >= now.stepAtMillis() + now.stepMillis();
        return dateMillis - (includesStep ? now.calendarMillis() : now.millis());
    }

    private static boolean isDate(ClusterTime time, long expiry) {
        return time.isSteady() && expiry < 0;
    }

    /// Returns the steady time at which [#runDue] has work, or [Long#MAX_VALUE] for never.
    public static long nextMillis(KeyspaceView keys) {
        if (FirstLevelExpiries.isPending(keys)) {
            return 0;
        }
        long first = Timer.nextMillis(EXPIRIES, keys);
        return first >= 0
                ? first
                : Math.min(
                        lastMillis(keys.time(), first),
                        Timer.nextMillis(EXPIRIES.all().from(0L), keys));
    }

    /// Runs the timers that are due, up to `limit` for dates and `limit` for times to live.
    public static void runDue(Workspace keys, int limit, Consumer<RedisTables.Expiry> task) {
        FirstLevelExpiries.convertSome(keys, limit);
        if (keys.time().isSteady()) {
            Timer.run(EXPIRIES.all().through(DATES + keys.dateMillis()), keys, limit, task);
        }
        Timer.run(EXPIRIES.all().from(0L).through(keys.timeMillis()), keys, limit, task);
    }
}
