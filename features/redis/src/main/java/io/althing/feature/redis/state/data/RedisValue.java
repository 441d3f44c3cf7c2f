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
/// @param head the position of the first element of a list, or the length of a paged string
/// @param client the client that has claimed the key; otherwise empty
/// @param firstFieldTtl the earliest expiry of a field that is a time to live; otherwise 0
/// @param firstFieldDate the earliest expiry of a field that is a date; otherwise 0
public record RedisValue(
        Type type,
        Bytes text,
        long expiresAtMillis,
        long createdMillis,
        boolean isClaimed,
        long head,
        @Since(2) String client,
        @Since(3) long firstFieldTtl,
        @Since(3) long firstFieldDate) {
    /// Creates a value without expiring fields.
    public RedisValue(
            Type type,
            Bytes text,
            long expiresAtMillis,
            long createdMillis,
            boolean isClaimed,
            long head,
            String client) {
        this(type, text, expiresAtMillis, createdMillis, isClaimed, head, client, 0, 0);
    }

    public enum Type {
        STRING,
        HASH,
        LIST,
        ZSET,
        SET,

        /// A string whose bytes are in separate rows; see [StringBytes].
        @Since(3)
        PAGED;

        /// Returns the name that `TYPE` reports.
        public String label() {
            return (this == PAGED ? STRING : this).name().toLowerCase(Locale.ROOT);
        }

        public boolean isString() {
            return this == STRING || this == PAGED;
        }

        /// Returns the flag of `notify-keyspace-events` for the commands of this type.
        char eventClass() {
            return isString() ? '$' : label().charAt(0);
        }
    }

    public RedisValue withText(Bytes next) {
        return new RedisValue(type, next, expiresAtMillis, createdMillis, isClaimed, head, client);
    }

    public RedisValue withExpiry(long nextMillis) {
        return new RedisValue(
                type, text, nextMillis, createdMillis, isClaimed, head, client, firstFieldTtl, firstFieldDate);
    }

    public RedisValue withHead(long next) {
        return new RedisValue(type, text, expiresAtMillis, createdMillis, isClaimed, next, client);
    }

    /// Returns the length of a string, whether it is paged or not.
    public int stringLength() {
        return type == Type.PAGED ? (int) head : text.length();
    }

    RedisValue paged(long length) {
        return new RedisValue(Type.PAGED, Bytes.EMPTY, expiresAtMillis, createdMillis, false, length, "");
    }

    public boolean hasExpiringFields() {
        return firstFieldTtl != 0 || firstFieldDate != 0;
    }

    RedisValue withFieldExpiries(long ttl, long date) {
        return new RedisValue(type, text, expiresAtMillis, createdMillis, isClaimed, head, client, ttl, date);
    }
}
