package io.althing.client.transaction.redis;

import io.althing.client.kv.Bytes;
import io.althing.client.transaction.Call;
import io.althing.client.transaction.Reply;
import io.althing.client.transaction.TransactionKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Makes each call to a participant take effect once, in the right order, although calls arrive
/// repeatedly, late, and for work that was never done. One Lua script does the work and writes the
/// entry of the barrier, so nothing comes between them.
///
/// ```java
/// RedisBarrier barrier = new RedisBarrier(jedis::eval);
///
/// Reply reserve(Call call) throws Exception {
///     return barrier.run(call, """
///             if tonumber(redis.call('GET', KEYS[1]) or 0) < tonumber(ARGV[1]) then
///                 return refused('sold out')
///             end
///             redis.call('DECRBY', KEYS[1], ARGV[1])
///             """, List.of("stock:42"), List.of("3"));
/// }
/// ```
///
/// Calls have the effects that [io.althing.client.transaction.jdbc.JdbcBarrier] lists. The barrier
/// is as durable as Redis: a primary that fails can lose its last writes, and the entries with them.
public final class RedisBarrier {
    /// How long Redis keeps the entries by default. Calls must not come later than this.
    public static final Duration RETENTION = Duration.ofDays(7);

    /// Runs Lua scripts with a client for Redis.
    ///
    /// - Jedis: `jedis::eval`
    /// - Lettuce: `(script, keys, arguments) -> commands.eval(script, ScriptOutputType.MULTI,
    ///   keys.toArray(String[]::new), arguments.toArray(String[]::new))`
    /// - Spring: `(script, keys, arguments) -> stringRedisTemplate.execute(RedisScript.of(script,
    ///   List.class), keys, arguments.toArray())`
    @FunctionalInterface
    public interface Scripts {
        /// Runs a Lua script, and returns its result, which is a list of strings.
        Object eval(String script, List<String> keys, List<String> arguments) throws Exception;
    }

    /// The Lua script that checks the barrier, runs the caller's work (`%s`), and records the
    /// outcome.
    @SuppressWarnings("InlineFormatString") // The script is too long to be inline.
    private static final String SCRIPT = """
        local function refused(reason) return {refused = tostring(reason)} end
        local function work(KEYS, ARGV)
        %s
        end
        local entry, direction, final, retention, confirm = KEYS[1], ARGV[1], ARGV[2], ARGV[3], ARGV[4]
        local began = ARGV[5]
        local function outcome(of) return redis.call('HGET', entry, of) end
        local late = {'REFUSED', 'the call is late: this branch was undone before'}
        local isWork = true
        if direction == 'BACKWARD' then
            if outcome('BACKWARD') then return {'DONE', ''} end
            isWork = outcome('TRY') == 'DONE' or outcome('FORWARD') == 'DONE'
            local isConfirmed = outcome('TRY') == 'DONE' and outcome('FORWARD') == 'DONE'
            local isOfOtherRun = began ~= '0' and (outcome('BEGAN') or began) ~= began
            if isConfirmed or isOfOtherRun then return {'DONE', ''} end
        else
            local earlier = outcome(direction)
            if outcome('BACKWARD') then return late end
            if earlier then return {earlier, outcome(direction .. '-result')} end
            if confirm == 'true' and outcome('TRY') ~= 'DONE' then
                return {'REFUSED', 'this branch has no successful try in the barrier, so there is nothing'
                    .. ' to confirm: do its work by hand, then use `ctl tx resolve`'}
            end
        end
        local result = ''
        if isWork then
            result = work({unpack(KEYS, 2)}, {unpack(ARGV, 6)})
        end
        local reply = 'DONE'
        if type(result) == 'table' and result.refused then
            reply, result = 'REFUSED', result.refused
            if final ~= 'true' then return {reply, result} end
        elseif type(result) ~= 'string' then
            result = type(result) == 'number' and tostring(result) or ''
        end
        redis.call('HSET', entry, direction, reply, direction .. '-result', result)
        if reply == 'DONE' and final == 'true' and began ~= '0' then redis.call('HSET', entry, 'BEGAN', began) end
        redis.call('PEXPIRE', entry, retention)
        return {reply, result}
        """;

    private final Scripts scripts;
    private final Duration retention;

    /// Creates a barrier whose entries are kept for [#RETENTION].
    public RedisBarrier(Scripts scripts) {
        this(scripts, RETENTION);
    }

    /// Creates a barrier.
    ///
    /// @param retention how long Redis keeps a branch's entry after its last call. It must be
    ///     longer than a transaction can last, and longer than `--transaction-retention`.
    public RedisBarrier(Scripts scripts, Duration retention) {
        if (retention.toMillis() <= 0) {
            throw new IllegalArgumentException("the retention must be at least a millisecond, not " + retention);
        }
        this.scripts = scripts;
        this.retention = retention;
    }

    /// Runs the work for a call, unless the call is a duplicate or late.
    ///
    /// @param work the body of a Lua function with the parameters `KEYS` and `ARGV`. It may return
    ///     a string or a number as its result, or `refused(reason)`. It must refuse before its
    ///     first write, because Redis never undoes a script's writes, even after an error.
    /// @param keys the keys that the work uses; at least one. The barrier's entry is stored in the
    ///     hash slot of the first key, so all calls for a branch must have the same first key.
    /// @param arguments the values of `ARGV`
    /// @throws IllegalArgumentException if there is no key, or for a [Call.Direction#CHECK] call,
    ///     which this barrier cannot answer
    /// @throws Exception if the Redis client fails. The outcome is then uncertain, and the cluster
    ///     retries the call.
    public Reply run(Call call, String work, List<String> keys, List<String> arguments) throws Exception {
        if (call.direction() == Call.Direction.CHECK) {
            throw new IllegalArgumentException("a barrier in Redis cannot answer for the sender of a message");
        }
        if (keys.isEmpty()) {
            throw new IllegalArgumentException("the work needs a key: its hash slot gets the entry of the barrier");
        }
        // Record a refusal only for calls that may be refused for good. The cluster retries all other calls until
        // they succeed.
        boolean isFinal = call.direction() == Call.Direction.TRY
                || call.direction() == Call.Direction.FORWARD && call.kind() == TransactionKind.SAGA;
        List<String> allKeys = new ArrayList<>();
        allKeys.add(entryKey(keys.get(0), call));
        allKeys.addAll(keys);
        List<String> allArguments = new ArrayList<>(List.of(
                call.direction().name(),
                Boolean.toString(isFinal),
                Long.toString(retention.toMillis()),
                Boolean.toString(call.isConfirm()),
                Long.toString(call.beganMillis())));
        allArguments.addAll(arguments);
        Object response = scripts.eval(SCRIPT.formatted(work), allKeys, allArguments);
        if (!(response instanceof List<?> reply) || reply.size() != 2) {
            throw new IllegalStateException("the client for Redis must return a list of two strings, not " + response);
        }
        String result = text(reply.get(1));
        return "DONE".equals(text(reply.get(0))) ? Reply.done(result) : Reply.refused(result);
    }

    private static String text(Object value) {
        return value instanceof byte[] bytes ? Bytes.of(bytes).utf8() : value.toString();
    }

    /// Returns the key of a call's barrier entry, in the same hash slot as `key`. Redis Cluster
    /// hashes the text between a key's first braces, or else the whole key.
    private static String entryKey(String key, Call call) {
        int open = key.indexOf('{');
        int close = key.indexOf('}', open + 1);
        String hashed = open >= 0 && close > open + 1 ? key.substring(open + 1, close) : key;
        // Escape colons, so that different pairs of transaction and branch never produce the same key.
        String branch = call.branch().replace("%", "%25").replace(":", "%3A");
        return "{" + hashed + "}:althing:" + call.transaction() + ":" + branch;
    }
}
