package io.althing.feature.redis.state.data;

import static io.althing.feature.redis.state.data.RedisTables.FIELDS;
import static io.althing.feature.redis.state.data.RedisTables.FIELD_EXPIRIES;
import static io.althing.feature.redis.state.data.RedisTables.FIELD_ORDER;

import io.althing.feature.redis.state.data.RedisTables.Part;
import io.althing.platform.state.Row;
import io.althing.platform.state.Slice;
import io.althing.store.data.Limit;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.function.LongPredicate;

/// Stores the expiries of the fields of hashes. The row of a hash repeats its earliest date and its
/// earliest time to live, so that the key's timers cover its fields too.
public final class FieldExpiries {
    /// A field with an expiry has three rows that repeat its name, and one operation must be able
    /// to delete them all.
    @Limit(
            of = "expiring fields of a hash, times the length of its name and that of a new one",
            per = Limit.Per.OWNER,
            unit = Limit.Unit.BYTES)
    private static final int NAME_BYTES_MAX = 4 << 20;

    private FieldExpiries() {}

    /// Returns the expiry of a field in the form that [Expiries] describes; 0 if it has none.
    public static long of(KeyspaceView keys, RedisValue hash, Part field) {
        return hash.hasExpiringFields() && FIELD_EXPIRIES.get(keys, field) instanceof RedisTables.FieldExpiry row
                ? row.expiresAtMillis()
                : 0;
    }

    /// Sets the expiry of a field, and returns the hash with its new earliest expiries. The caller
    /// must store that value.
    public static RedisValue set(Workspace keys, RedisValue hash, Part field, long expiry) {
        FIELD_EXPIRIES.put(keys, field, new RedisTables.FieldExpiry(expiry));
        long nameBytes = (long) field.key().name().length() + field.name().length();
        RedisDatabase.requireAtMost(
                FIELD_EXPIRIES.where(field.key()).count(keys) * nameBytes,
                NAME_BYTES_MAX,
                "bytes in the names of a key's expiring fields");
        return hash.hasExpiringFields() ? hash : withEarliest(keys, field.key(), hash);
    }

    /// Removes the expiry of a field, if it has one.
    public static void clear(Workspace keys, RedisValue hash, Part field) {
        if (hash.hasExpiringFields()) {
            FIELD_EXPIRIES.delete(keys, field);
        }
    }

    /// Returns a hash with the earliest expiries that its fields have now.
    public static RedisValue withEarliest(KeyspaceView keys, RedisKey key, RedisValue hash) {
        return hash.withFieldExpiries(first(keys, ttls(key)), first(keys, dates(key)));
    }

    private static Slice<RedisTables.ExpiringField, ?> ttls(RedisKey key) {
        return FIELD_ORDER.where(key).from(key, 0L);
    }

    private static Slice<RedisTables.ExpiringField, ?> dates(RedisKey key) {
        return FIELD_ORDER.where(key).before(key, 0L);
    }

    private static long first(KeyspaceView keys, Slice<RedisTables.ExpiringField, ?> fields) {
        var row = fields.first(keys);
        return row == null ? 0 : row.key().expiresAtMillis();
    }

    /// Deletes the fields of a hash that have expired.
    static void removeExpired(Workspace keys, RedisKey key, LongPredicate hasExpired) {
        for (var fields : List.of(ttls(key), dates(key))) {
            List<Part> expired = fields.scan(keys)
                    .map(Row::key)
                    .takeWhile(field -> hasExpired.test(field.expiresAtMillis()))
                    .map(field -> new Part(key, field.name()))
                    .toList();
            for (Part field : expired) {
                FIELDS.delete(keys, field);
                FIELD_EXPIRIES.delete(keys, field);
            }
        }
    }
}
