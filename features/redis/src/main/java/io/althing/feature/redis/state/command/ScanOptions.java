package io.althing.feature.redis.state.command;

import static io.althing.feature.redis.state.data.RedisValue.Type.HASH;

import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.RedisGlob;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.feature.redis.state.data.RedisValue;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.platform.state.Table;
import io.althing.store.data.Bytes;
import java.util.function.Function;
import java.util.stream.Stream;

/// The options of `SCAN`, `HSCAN`, `SSCAN` and `ZSCAN`.
///
/// @param type the type of the keys to return; empty for all types
record ScanOptions(Bytes pattern, long count, String type) {
    private static final int DEFAULT_COUNT = 10;

    static int cursor(RedisWords words, int position) {
        return (int) Math.min(words.integer(position, 0, "ERR invalid cursor"), Integer.MAX_VALUE);
    }

    static ScanOptions of(RedisWords words, int first, boolean hasType) {
        Bytes pattern = Bytes.utf8("*");
        long count = DEFAULT_COUNT;
        String type = "";
        for (int i = first; i < words.size(); i += 2) {
            String option = words.option(i);
            if (option.equals("match")) {
                pattern = words.get(i + 1);
            } else if (option.equals("count") && words.integer(i + 1) > 0) {
                count = words.integer(i + 1);
            } else if (option.equals("type") && hasType) {
                type = words.option(i + 1);
            } else {
                throw CommandException.syntax();
            }
        }
        return new ScanOptions(pattern, count, type);
    }

    boolean matches(RedisExecution run, Bytes name) {
        return RedisGlob.matches(pattern, name, run::step);
    }

    /// Returns all matching elements of a key in a single page, as Redis does for small keys.
    ///
    /// @param valueOf returns the value that follows the name of an element in the reply
    static <V> RedisReply scanElements(
            RedisExecution run,
            RedisWords words,
            RedisValue.Type type,
            Table<RedisTables.Part, V> table,
            Function<V, RedisReply> valueOf) {
        cursor(words, 2);
        if (run.isAtThirdLevel() && run.database.find(run.key(words), type) == null) {
            return RedisReplies.array(RedisReplies.text("0"), RedisReplies.array());
        }
        int namesOnlyAt = run.isAtThirdLevel() ? positionOf(words, type == HASH ? "novalues" : "noscores") : 0;
        var options = of(namesOnlyAt == 0 ? words : words.without(namesOnlyAt), 3, false);
        return RedisReplies.array(
                RedisReplies.text("0"),
                RedisReplies.array(table.where(run.key(words, type)).rows(run.keys(), Integer.MAX_VALUE).stream()
                        .filter(row -> options.matches(run, row.key().name()))
                        .flatMap(row -> Stream.of(RedisReplies.bulk(row.key().name()), valueOf.apply(row.value()))
                                .limit(namesOnlyAt == 0 ? 2 : 1))));
    }

    /// Returns the position of an option without an argument among the pairs of options, or 0.
    private static int positionOf(RedisWords words, String option) {
        for (int i = 3; i < words.size(); i += 2) {
            if (words.option(i).equals(option)) {
                return i;
            }
        }
        return 0;
    }
}
