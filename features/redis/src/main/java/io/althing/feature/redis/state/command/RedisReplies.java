package io.althing.feature.redis.state.command;

import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.data.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Factory methods for [RedisReply] values.
public final class RedisReplies {
    public static final RedisReply OK = RedisReply.OK;
    public static final RedisReply NULL = RedisReply.NULL;
    public static final RedisReply NULL_ARRAY = new RedisReply.NullArray();

    private RedisReplies() {}

    public static RedisReply integer(long value) {
        return new RedisReply.Int(value);
    }

    public static RedisReply flag(boolean value) {
        return integer(value ? 1 : 0);
    }

    public static RedisReply bulk(@Nullable Bytes value) {
        return value == null ? NULL : new RedisReply.Bulk(value);
    }

    /// Returns a bulk reply for a string in which each character stands for one byte.
    public static RedisReply text(String value) {
        return bulk(Bytes.wrap(value.getBytes(StandardCharsets.ISO_8859_1)));
    }

    public static RedisReply array(RedisReply... elements) {
        return new RedisReply.Array(List.of(elements));
    }

    public static RedisReply array(Stream<RedisReply> elements) {
        return new RedisReply.Array(elements.toList());
    }

    /// Returns a map reply from alternating keys and values.
    public static RedisReply map(Stream<RedisReply> keysAndValues) {
        return new RedisReply.MapOf(keysAndValues.toList());
    }

    public static RedisReply failure(String text) {
        return new RedisReply.Failure(text);
    }
}
