package io.althing.feature.redis.simulation;

import io.althing.feature.redis.state.RedisOperation;
import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.data.RedisRights;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.stream.Stream;

/// One request of a simulated client.
///
/// @param holder the client's name for itself, or the value that it writes
/// @param number the time to live in milliseconds, or the revision since which the key is watched
record RedisAction(int id, Kind kind, String key, String holder, long number) {
    enum Kind {
        LOCK,
        RENEW,
        UNLOCK,
        /// Takes a lock that is a hash of counts, as Redisson does.
        ENTER,
        LEAVE,
        TOKEN,
        INCREMENT,
        PUT,
        DELETE,
        PUT_IF_UNCHANGED
    }

    /// A script that publishes the action's id and whether its key existed. From this, the check
    /// learns which action produced a revision, even if the client got no reply.
    private static final String ANNOUNCE =
            "redis.call('publish', 'actions', ARGV[1] .. ' ' .. redis.call('exists', KEYS[1]))";

    private static final String UNLOCK_SCRIPT =
            "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";

    private static final String ENTER_SCRIPT = """
            if redis.call('exists', KEYS[1]) == 1 and redis.call('hexists', KEYS[1], ARGV[1]) == 0 then return 0 end
            local count = redis.call('hincrby', KEYS[1], ARGV[1], 1)
            redis.call('pexpire', KEYS[1], ARGV[2])
            return count""";

    private static final String LEAVE_SCRIPT = """
            if redis.call('hexists', KEYS[1], ARGV[1]) == 0 then return -1 end
            local count = redis.call('hincrby', KEYS[1], ARGV[1], -1)
            if count == 0 then redis.call('hdel', KEYS[1], ARGV[1]) end
            return count""";

    static RedisWords words(Object... words) {
        return new RedisWords(
                Stream.of(words).map(word -> Bytes.utf8(word.toString())).toList());
    }

    RedisOperation.Execute operation() {
        RedisWords command = switch (kind) {
            case LOCK -> words("set", key, holder, "nx", "px", number);
            case RENEW -> words("set", key, holder, "ifeq", holder, "px", number);
            case UNLOCK -> words("eval", UNLOCK_SCRIPT, 1, key, holder);
            case ENTER -> words("eval", ENTER_SCRIPT, 1, key, holder, number);
            case LEAVE -> words("eval", LEAVE_SCRIPT, 1, key, holder);
            case TOKEN -> words("althing.revision", key, holder);
            case INCREMENT -> words("incr", key);
            case PUT, PUT_IF_UNCHANGED -> words("set", key, holder);
            case DELETE -> words("del", key);
        };
        return new RedisOperation.Execute(
                0,
                List.of(words("eval", ANNOUNCE, 1, key, id), command),
                kind == Kind.PUT_IF_UNCHANGED
                        ? List.of(new RedisOperation.Watched(0, Bytes.utf8(key), number, false))
                        : List.of(),
                RedisRights.ALL);
    }
}
