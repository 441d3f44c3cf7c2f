package io.althing.feature.redis.state.command;

import static io.althing.feature.redis.state.command.RedisCommand.Effect.READ;
import static io.althing.feature.redis.state.command.RedisCommand.Effect.TIMED_READ;
import static io.althing.feature.redis.state.command.RedisCommand.Effect.WRITE;
import static io.althing.feature.redis.state.command.RedisCommand.ofKey;
import static io.althing.feature.redis.state.command.RedisReplies.array;
import static io.althing.feature.redis.state.command.RedisReplies.bulk;
import static io.althing.feature.redis.state.command.RedisReplies.flag;
import static io.althing.feature.redis.state.command.RedisReplies.integer;

import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.Expiries;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisValue;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.module.ClusterTime;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The commands that set and read the expiry of keys, and `TIME`.
final class ExpiryCommands {
    private static final long MILLIS_PER_SECOND = 1_000;

    private ExpiryCommands() {}

    static List<RedisCommand> all() {
        return List.of(
                ofKey("expire", -3, WRITE, (run, words) -> expire(run, words, "ex")),
                ofKey("pexpire", -3, WRITE, (run, words) -> expire(run, words, "px")),
                ofKey("expireat", -3, WRITE, (run, words) -> expire(run, words, "exat")),
                ofKey("pexpireat", -3, WRITE, (run, words) -> expire(run, words, "pxat")),
                ofKey("ttl", 2, TIMED_READ, (run, words) -> read(run, words, MILLIS_PER_SECOND, true)),
                ofKey("pttl", 2, TIMED_READ, (run, words) -> read(run, words, 1, true)),
                ofKey("expiretime", 2, READ, (run, words) -> read(run, words, MILLIS_PER_SECOND, false)),
                ofKey("pexpiretime", 2, READ, (run, words) -> read(run, words, 1, false)),
                ofKey("persist", 2, WRITE, ExpiryCommands::persist),
                RedisCommand.withoutKey(
                        "time", 1, TIMED_READ, (run, _) -> time(run.workspace().calendarMillis())));
    }

    private static RedisReply time(long millis) {
        return array(
                bulk(RedisNumbers.bytesOf(millis / MILLIS_PER_SECOND)),
                bulk(RedisNumbers.bytesOf(millis % MILLIS_PER_SECOND * 1_000)));
    }

    /// Returns the same as [#deadline], but rejects a time of zero or less.
    static long positiveDeadline(RedisExecution run, RedisWords words, int position, String unit) {
        if (words.integer(position) <= 0) {
            throw invalid(words);
        }
        return deadline(run, words, position, unit);
    }

    /// Parses an argument into an expiry; see [Expiries].
    ///
    /// @param unit the meaning of the argument, named like the options of `SET`: `ex`, `px`, `exat`
    ///     or `pxat`
    static long deadline(RedisExecution run, RedisWords words, int position, String unit) {
        try {
            long millis = Math.multiplyExact(words.integer(position), unit.startsWith("ex") ? MILLIS_PER_SECOND : 1);
            if (unit.endsWith("at")) {
                return Expiries.ofDate(run.workspace().time(), millis);
            }
            long sumMillis = Math.addExact(run.workspace().timeMillis(), millis);
            return millis > 0 ? run.workspace().timeAfter(millis) : Math.max(0, sumMillis);
        } catch (ArithmeticException _) {
            throw invalid(words);
        }
    }

    static CommandException invalid(RedisWords words) {
        return new CommandException("ERR invalid expire time in '" + words.name() + "' command");
    }

    /// Parses the options `NX`, `XX`, `GT` and `LT`, which follow the time and end before `end`.
    static Set<String> conditions(RedisWords words, int end) {
        var options = new TreeSet<String>();
        for (int i = 3; i < end; i++) {
            if (!List.of("nx", "xx", "gt", "lt").contains(words.option(i))) {
                throw new CommandException("ERR Unsupported option " + words.quoted(i));
            }
            options.add(words.option(i));
        }
        if (options.contains("nx") && options.size() > 1) {
            throw new CommandException("ERR NX and XX, GT or LT options at the same time are not compatible");
        }
        if (options.contains("gt") && options.contains("lt")) {
            throw new CommandException("ERR GT and LT options at the same time are not compatible");
        }
        return options;
    }

    private static RedisReply expire(RedisExecution run, RedisWords words, String unit) {
        Set<String> conditions = conditions(words, words.size());
        long deadline = deadline(run, words, 2, unit);
        RedisKey key = run.key(words);
        RedisValue value = run.database.find(key);
        if (value == null) {
            return flag(false);
        }
        boolean isMet = areMet(run, conditions, value.expiresAtMillis(), deadline);
        if (isMet) {
            expireAt(run, key, value, deadline);
        }
        return flag(isMet);
    }

    /// Returns whether the conditions allow the expiry `deadline` to replace the current one.
    static boolean areMet(RedisExecution run, Set<String> conditions, long current, long deadline) {
        ClusterTime time = run.workspace().time();
        int order = Long.compare(Expiries.lastMillis(time, deadline), Expiries.lastMillis(time, current));
        return conditions.stream().allMatch(option -> switch (option) {
            case "nx" -> current == 0;
            case "xx" -> current != 0;
            case "gt" -> current != 0 && order > 0;
            default -> current == 0 || order < 0;
        });
    }

    static boolean isOver(RedisExecution run, long deadline) {
        return Expiries.lastMillis(run.workspace().time(), deadline)
                <= run.workspace().timeMillis();
    }

    static void expireAt(RedisExecution run, RedisKey key, RedisValue value, long deadline) {
        if (isOver(run, deadline)) {
            run.database.expire(key, value);
        } else {
            // As in Redis, a key can get an expiry while the memory is full. That adds one row to an index at most.
            run.workspace().runOutsideQuota(() -> run.database.put(key, value.withExpiry(deadline)));
            run.database.notify('g', "expire", key);
        }
    }

    private static RedisReply read(RedisExecution run, RedisWords words, long unitMillis, boolean isRemaining) {
        RedisValue value = run.database.find(run.key(words));
        if (value == null || value.expiresAtMillis() == 0) {
            return integer(value == null ? -2 : -1);
        }
        return integer(shown(run, value.expiresAtMillis(), unitMillis, isRemaining));
    }

    /// Returns an expiry as the remaining time or as a date, rounded to a unit.
    static long shown(RedisExecution run, long expiry, long unitMillis, boolean isRemaining) {
        long millis = isRemaining
                ? Expiries.remainingMillis(run.workspace().time(), expiry)
                : Expiries.dateMillis(run.database.keys().time(), expiry);
        return millis / unitMillis + 2 * (millis % unitMillis) / unitMillis;
    }

    private static RedisReply persist(RedisExecution run, RedisWords words) {
        RedisKey key = run.key(words);
        RedisValue value = run.database.find(key);
        if (value == null || value.expiresAtMillis() == 0) {
            return flag(false);
        }
        run.database.put(key, value.withExpiry(0));
        run.database.notify('g', "persist", key);
        return flag(true);
    }
}
