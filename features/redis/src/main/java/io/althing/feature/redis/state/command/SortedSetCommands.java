package io.althing.feature.redis.state.command;

import static io.althing.feature.redis.state.command.RedisCommand.Effect.READ;
import static io.althing.feature.redis.state.command.RedisCommand.Effect.REMOVE;
import static io.althing.feature.redis.state.command.RedisCommand.Effect.WRITE;
import static io.althing.feature.redis.state.command.RedisCommand.ofKey;
import static io.althing.feature.redis.state.command.RedisReplies.NULL;
import static io.althing.feature.redis.state.command.RedisReplies.NULL_ARRAY;
import static io.althing.feature.redis.state.command.RedisReplies.array;
import static io.althing.feature.redis.state.command.RedisReplies.integer;
import static io.althing.feature.redis.state.command.RedisReplies.text;
import static io.althing.feature.redis.state.data.RedisTables.RANKS;
import static io.althing.feature.redis.state.data.RedisTables.SCORES;
import static io.althing.feature.redis.state.data.RedisValue.Type.ZSET;

import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.RedisDatabase;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisTables.Part;
import io.althing.feature.redis.state.data.RedisTables.Ranked;
import io.althing.feature.redis.state.data.RedisTables.Score;
import io.althing.feature.redis.state.data.RedisValue;
import io.althing.feature.redis.state.reply.DoubleText;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The commands for single members of sorted sets.
final class SortedSetCommands {
    private static final List<String> ADD_OPTIONS = List.of("nx", "xx", "gt", "lt", "ch", "incr");

    private SortedSetCommands() {}

    static List<RedisCommand> all() {
        return List.of(
                ofKey(
                        "zcard",
                        2,
                        READ,
                        (run, words) ->
                                integer(SCORES.where(run.key(words, ZSET)).count(run.keys()))),
                ofKey("zscore", 3, READ, (run, words) -> score(run, run.key(words, ZSET), words.get(2))),
                ofKey("zmscore", -3, READ, SortedSetCommands::scores),
                ofKey("zrank", -3, READ, (run, words) -> rank(run, words, false)),
                ofKey("zrevrank", -3, READ, (run, words) -> rank(run, words, true)),
                ofKey("zscan", -3, READ, SortedSetCommands::scan),
                ofKey("zadd", -4, WRITE, (run, words) -> add(run, words, false)),
                ofKey("zincrby", 4, WRITE, (run, words) -> add(run, words, true)),
                ofKey("zrem", -3, REMOVE, (run, words) -> HashCommands.deleteParts(run, words, ZSET, SCORES)));
    }

    private static RedisReply score(RedisExecution run, RedisKey key, Bytes member) {
        return SCORES.get(run.keys(), new Part(key, member)) instanceof Score score
                ? new RedisReply.Real(score.value())
                : NULL;
    }

    private static RedisReply scores(RedisExecution run, RedisWords words) {
        RedisKey key = run.key(words, ZSET);
        return array(words.from(2).stream().map(member -> score(run, key, member)));
    }

    private static RedisReply scan(RedisExecution run, RedisWords words) {
        return ScanOptions.scanElements(run, words, ZSET, SCORES, score -> text(DoubleText.of(score.value())));
    }

    private static RedisReply rank(RedisExecution run, RedisWords words, boolean isReversed) {
        if (words.size() > 4) {
            throw CommandException.arity(words.name());
        }
        boolean hasScore = words.size() == 4;
        if (hasScore && !words.option(3).equals("withscore")) {
            throw CommandException.syntax();
        }
        RedisKey key = run.key(words, ZSET);
        Score score = SCORES.get(run.keys(), new Part(key, words.get(2)));
        if (score == null) {
            return hasScore ? NULL_ARRAY : NULL;
        }
        var place = new Ranked(key, Ranked.orderOf(score.value()), words.get(2));
        RedisReply rank = integer(
                (isReversed ? RANKS.where(key).after(place) : RANKS.where(key).before(place)).count(run.keys()));
        return hasScore ? array(rank, new RedisReply.Real(score.value())) : rank;
    }

    private static RedisReply add(RedisExecution run, RedisWords words, boolean isIncrement) {
        var options = new TreeSet<>(isIncrement ? List.of("incr") : List.<String>of());
        int first = 2;
        for (; first < words.size() && ADD_OPTIONS.contains(words.option(first)); first++) {
            options.add(words.option(first));
        }
        check(options, words.size() - first);
        var scores = new ArrayList<Double>();
        for (int i = first; i < words.size(); i += 2) {
            run.step(2 + words.get(i).length() / 2);
            scores.add(words.real(i));
            if (scores.getLast() == 0 && run.isAtThirdLevel() && Double.isNaN(RedisNumbers.scoreOf(words.text(i)))) {
                throw new CommandException(RedisNumbers.NOT_A_FLOAT);
            }
        }
        RedisKey key = run.key(words);
        RedisValue value = run.findOrNew(key, ZSET);
        int added = 0;
        int changed = 0;
        RedisReply result = NULL;
        for (int i = 0; i < scores.size(); i++) {
            var part = new Part(key, words.get(first + 2 * i + 1));
            Score old = SCORES.get(run.keys(), part);
            Score next = next(options, old, scores.get(i));
            if (next != null && !next.equals(old)) {
                RedisDatabase.requireAtMost(part.name().length(), RedisDatabase.NAME_BYTES_MAX, "bytes in a member");
                SCORES.put(run.workspace(), part, next);
                run.database.requireSpaceFor(part, ZSET);
                added += old == null ? 1 : 0;
                changed++;
            }
            // The reply for a new member keeps the sign of -0, although the stored score does not.
            result = next == null
                    ? NULL
                    : new RedisReply.Real(old == null && run.isAtThirdLevel() ? scores.get(i) : next.value());
        }
        if (changed > 0) {
            run.database.changed(key, value, options.contains("incr") ? "zincr" : "zadd");
        }
        return options.contains("incr") ? result : integer(options.contains("ch") ? changed : added);
    }

    /// Validates the options of `ZADD`.
    ///
    /// @param arguments the number of words after the options, which are scores and members
    private static void check(Set<String> options, int arguments) {
        if (arguments == 0 || arguments % 2 != 0) {
            throw CommandException.syntax();
        }
        if (options.contains("nx") && options.contains("xx")) {
            throw new CommandException("ERR XX and NX options at the same time are not compatible");
        }
        if (Stream.of("nx", "gt", "lt").filter(options::contains).count() > 1) {
            throw new CommandException("ERR GT, LT, and/or NX options at the same time are not compatible");
        }
        if (options.contains("incr") && arguments > 2) {
            throw new CommandException("ERR INCR option supports a single increment-element pair");
        }
    }

    /// Returns the new score of a member, or null if the options prevent the update.
    private static @Nullable Score next(Set<String> options, @Nullable Score old, double given) {
        if (options.contains(old == null ? "xx" : "nx")) {
            return null;
        }
        // Adding zero turns -0 into 0.
        double score = given + (old != null && options.contains("incr") ? old.value() : 0.0);
        if (Double.isNaN(score)) {
            throw new CommandException("ERR resulting score is not a number (NaN)");
        }
        boolean isRefused = old != null
                && (options.contains("gt") && score <= old.value() || options.contains("lt") && score >= old.value());
        return isRefused ? null : new Score(score);
    }
}
