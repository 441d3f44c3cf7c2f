package io.althing.feature.redis.state.data;

import static io.althing.feature.redis.state.data.RedisTables.CONVERSION;
import static io.althing.feature.redis.state.data.RedisTables.EXPIRIES;
import static io.althing.feature.redis.state.data.RedisTables.KEYS;

import io.althing.feature.redis.state.data.RedisTables.Conversion;
import io.althing.feature.redis.state.data.RedisTables.Expiry;
import io.althing.platform.state.Row;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.Objects;

/// Keeps the expiries that were set at feature level 1 on their dates, after the level has risen.
///
/// Level 1 stores each expiry as a date, in the form that later levels read as steady time; see
/// [Expiries]. Such a key would outlive its date by each later downtime. Nothing shows whether its
/// client has sent `EXAT` or `EX`, so all of these keys keep the meaning that they had at level 1.
public final class FirstLevelExpiries {
    private static final int ONLY_ROW = 0;

    private FirstLevelExpiries() {}

    /// Notes that all current expiries are dates. They cannot be converted yet, because the steady
    /// time begins only with a later entry.
    public static void beginConversion(Workspace keys) {
        if (EXPIRIES.all().first(keys) instanceof Row<Expiry, ?> first) {
            Expiry start = first.key();
            // Writing a timer again wakes the controller.
            keys.runOnAccount(keys.accountOf(EXPIRIES.bytesOf(start)), () -> EXPIRIES.add(keys, start));
            CONVERSION.put(keys, ONLY_ROW, new Conversion(keys.revision(), start));
        }
    }

    static boolean isPending(KeyspaceView keys) {
        return keys.featureLevel() >= FeatureLevel.THIRD && CONVERSION.contains(keys, ONLY_ROW);
    }

    /// Examines up to `limit` timers, the earliest first, and converts the expiries of level 1.
    static void convertSome(Workspace keys, int limit) {
        if (!isPending(keys) || !keys.time().isSteady()) {
            return;
        }
        Conversion conversion = Objects.requireNonNull(CONVERSION.get(keys, ONLY_ROW));
        int examined = 0;
        for (Row<Expiry, ?> timer : EXPIRIES.all().from(conversion.next()).rows(keys, limit + 1)) {
            if (examined == limit || examined > 0 && keys.budget().isSpent()) {
                keys.runOutsideQuota(
                        () -> CONVERSION.put(keys, ONLY_ROW, new Conversion(conversion.lastRevision(), timer.key())));
                return;
            }
            if (timer.modRevision() <= conversion.lastRevision()) {
                convert(keys, timer.key().key());
            }
            examined++;
        }
        CONVERSION.delete(keys, ONLY_ROW);
    }

    private static void convert(Workspace keys, RedisKey key) {
        RedisValue value = Objects.requireNonNull(KEYS.get(keys, key));
        RedisValue converted = value.withExpiry(Expiries.ofDate(keys.time(), value.expiresAtMillis()));
        keys.runOutsideQuota(
                () -> keys.runOnAccount(keys.accountOf(KEYS.bytesOf(key)), () -> KEYS.put(keys, key, converted)));
    }
}
