package io.althing.feature.redis.state;

import io.althing.feature.redis.state.command.RedisNumbers;
import io.althing.feature.redis.state.data.RedisDatabase;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.feature.redis.state.data.RedisValue;
import io.althing.platform.state.Refusal;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Recognises the keys that lock libraries write, and releases such a lock by force. Redis has no
/// command for locks. Most libraries write a string with `SET NX`, and Redisson writes a hash with a
/// count for each holder.
public final class LockKeys {
    /// A field in the hash of Redisson's read-write lock that does not name a holder.
    private static final Bytes MODE = Bytes.utf8("mode");

    /// The field that identifies a Redisson rate limiter. Like a lock, a rate limiter is an
    /// expiring hash of numbers.
    private static final Bytes RATE = Bytes.utf8("rate");

    /// Redisson writes these keys as it writes locks: the result of an unlock, and a reader's timer.
    private static final Pattern AUXILIARY = Pattern.compile("^redisson_unlock_latch|:rwlock_timeout:\\d+$");

    /// The messages with which Redisson wakes one waiter, and all waiting readers.
    private static final Bytes WAKE_ONE = Bytes.utf8("0");

    private static final Bytes WAKE_READERS = Bytes.utf8("1");

    private LockKeys() {}

    /// Returns at most `limit` holders of a key that looks like a lock; none for any other key.
    public static List<Bytes> holdersOf(KeyspaceView keys, RedisKey key, RedisValue value, int limit) {
        boolean expires = value.expiresAtMillis() != 0;
        if (!value.isClaimed() || AUXILIARY.matcher(key.name().toString()).find()) {
            return List.of();
        }
        if (value.type() == RedisValue.Type.STRING) {
            // A number without an expiry is a counter that was just initialised, not a lock.
            return expires || RedisNumbers.integerOf(value.text()) == null ? List.of(value.text()) : List.of();
        }
        if (!expires || RedisTables.FIELDS.contains(keys, new RedisTables.Part(key, RATE))) {
            return List.of();
        }
        var fields = RedisTables.FIELDS.where(key).rows(keys, limit + 1).stream()
                .filter(row -> !row.key().name().equals(MODE))
                .toList();
        return fields.stream()
                        .allMatch(row -> RedisNumbers.integerOf(row.value().bytes()) != null)
                ? fields.stream().limit(limit).map(row -> row.key().name()).toList()
                : List.of();
    }

    /// Returns `read` or `write` for Redisson's read-write lock, and null for any other key.
    public static @Nullable String modeOf(KeyspaceView keys, RedisKey key) {
        var mode = RedisTables.FIELDS.get(keys, new RedisTables.Part(key, MODE));
        return mode == null ? null : mode.bytes().toString();
    }

    /// Returns the list in which the waiters of Redisson's fair lock queue.
    public static RedisKey queueOf(RedisKey lock) {
        return RedisKey.of(lock.database(), derivedName("redisson_lock_queue", lock.name(), Bytes.EMPTY));
    }

    /// Returns the name that Redisson derives from that of a lock, for a channel or another key.
    private static Bytes derivedName(String prefix, Bytes lock, Bytes waiter) {
        String name = new String(lock.array(), StandardCharsets.ISO_8859_1);
        String text = prefix + ":" + (name.contains("{") ? name : "{" + name + "}")
                + (waiter.isEmpty() ? "" : ":" + new String(waiter.array(), StandardCharsets.ISO_8859_1));
        return Bytes.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    /// Executes [RedisOperation.ForceRelease].
    static void forceRelease(RedisDatabase database, Bytes name, Bytes field, long revision) {
        RedisKey key = database.key(name);
        RedisValue value = database.find(key);
        if (value == null || database.revisionOf(key, false) != revision) {
            throw Refusal.Kind.ABORTED.because("the holder keeps changing the lock: try again");
        }
        if (!field.isEmpty()) {
            RedisTables.FIELD_EXPIRIES.delete(database.workspace(), new RedisTables.Part(key, field));
            RedisTables.FIELDS.delete(database.workspace(), new RedisTables.Part(key, field));
            database.changed(key, value, "hdel");
            return;
        }
        String mode = modeOf(database.keys(), key);
        database.remove(key, value);
        database.notify('g', "del", key);
        if (mode != null) {
            database.publish(
                    derivedName("redisson_rwlock", name, Bytes.EMPTY), mode.equals("read") ? WAKE_ONE : WAKE_READERS);
        } else if (value.type() == RedisValue.Type.HASH) {
            // Without this message, a waiter would sleep until the lock was due to expire.
            var next = RedisTables.ITEMS.where(queueOf(key)).values(database.keys(), 1);
            Bytes waiter = next.isEmpty() ? Bytes.EMPTY : next.getFirst().bytes();
            database.publish(derivedName("redisson_lock__channel", name, waiter), WAKE_ONE);
        }
    }
}
