package io.althing.feature.redis.state.data;

import static io.althing.feature.redis.state.data.RedisTables.FIELDS;
import static io.althing.feature.redis.state.data.RedisTables.KEYS;
import static io.althing.feature.redis.state.data.RedisValue.Type.HASH;
import static io.althing.feature.redis.state.data.RedisValue.Type.STRING;

import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;

/// Keeps space for locks. When the feature has reached its quota, only an operation that takes or
/// releases a lock may use the reserve above the quota. Not thread-safe.
///
/// Redis has no command for locks, so this class recognises them by what an operation leaves
/// behind: a few small keys that expire, of which `NX` or a script has created at least one.
final class LockReserve {
    private static final int KEYS_MAX = 32;
    private static final int HOLDERS_MAX = 256;
    private static final int HOLDER_BYTES_MAX = 256;

    /// Redisson's fair locks and fenced locks keep their queues and tokens in keys without an
    /// expiry.
    private static final String REDISSON_PREFIX = "redisson_lock_";

    private final List<RedisKey> written = new ArrayList<>();
    private boolean hasReleased;

    void noteWrite(RedisKey key) {
        if (written.size() <= KEYS_MAX && !written.contains(key)) {
            written.add(key);
        }
    }

    /// Notes that a script has deleted a key. If that has released a lock, the script may store a
    /// marker too.
    void noteRelease() {
        hasReleased = true;
    }

    /// Lets the operation use the reserve if all of its writes belong to a lock.
    void settle(Workspace keys) {
        if (written.size() > KEYS_MAX) {
            return;
        }
        boolean hasLock = hasReleased;
        for (RedisKey key : written) {
            if (KEYS.get(keys, key) instanceof RedisValue value) {
                boolean isOfRedisson = key.name().toString().startsWith(REDISSON_PREFIX);
                if (!isOfRedisson && (value.expiresAtMillis() == 0 || !isSmall(keys, key, value))) {
                    return;
                }
                hasLock |= isOfRedisson || value.isClaimed();
            }
        }
        if (hasLock) {
            keys.useQuotaReserve();
        }
    }

    private static boolean isSmall(Workspace keys, RedisKey key, RedisValue value) {
        if (value.type() != HASH) {
            return value.type() == STRING && value.text().length() <= HOLDER_BYTES_MAX;
        }
        return FIELDS.where(key).count(keys) <= HOLDERS_MAX
                && FIELDS.where(key)
                        .scan(keys)
                        .allMatch(row ->
                                row.key().name().length() + row.value().bytes().length() <= HOLDER_BYTES_MAX);
    }
}
