package io.althing.feature.redis.state.data;

import io.althing.platform.encoding.Since;
import io.althing.store.data.Bytes;
import java.util.Locale;

/// The value and the metadata of a key. The elements of hashes, lists, sets and sorted sets are
/// stored in separate rows.
///
/// @param text the content of a string; empty for other types
/// @param expiresAtMillis the expiry of the key, in the form that [Expiries] describes; 0 if
///     it does not expire
/// @param createdMillis the creation time in milliseconds since 1970. For a string, `SET` with a
///     different text resets it
/// @param isClaimed whether the key was created in the way that lock libraries use: with `NX`, or
///     by a script
/// @param head the position of the first element of a list
/// @param client the client that has claimed the key; otherwise empty
public record RedisValue(
        Type type,
        Bytes text,
        long expiresAtMillis,
        long createdMillis,
        boolean isClaimed,
        long head,
        @Since(2) String client) {
    public enum Type {
        STRING,
        HASH,
        LIST,
        ZSET,
        SET;

        /// Returns the name that `TYPE` reports.
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public RedisValue withText(Bytes next) {
        return new RedisValue(type, next, expiresAtMillis, createdMillis, isClaimed, head, client);
    }

    public RedisValue withExpiry(long nextMillis) {
        return new RedisValue(type, text, nextMillis, createdMillis, isClaimed, head, client);
    }

    public RedisValue withHead(long next) {
        return new RedisValue(type, text, expiresAtMillis, createdMillis, isClaimed, next, client);
    }
}
