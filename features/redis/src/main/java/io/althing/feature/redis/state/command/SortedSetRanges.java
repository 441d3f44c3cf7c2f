package io.althing.feature.redis.state.command;

import static io.althing.feature.redis.state.command.RedisCommand.Effect.READ;
import static io.althing.feature.redis.state.command.RedisCommand.Effect.REMOVE;
import static io.althing.feature.redis.state.command.RedisCommand.Effect.WRITE;
import static io.althing.feature.redis.state.command.RedisCommand.ofKey;
import static io.althing.feature.redis.state.command.RedisCommand.withoutKey;
import static io.althing.feature.redis.state.command.RedisReplies.NULL_ARRAY;
import static io.althing.feature.redis.state.command.RedisReplies.array;
import static io.althing.feature.redis.state.command.RedisReplies.bulk;
import static io.althing.feature.redis.state.command.RedisReplies.integer;
import static io.althing.feature.redis.state.data.RedisTables.RANKS;
import static io.althing.feature.redis.state.data.RedisTables.SCORES;
import static io.althing.feature.redis.state.data.RedisValue.Type.ZSET;

import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.IndexWindow;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisTables.Part;
import io.althing.feature.redis.state.data.RedisTables.Ranked;
import io.althing.feature.redis.state.data.RedisTables.Score;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.platform.state.Empty;
import io.althing.platform.state.Slice;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The commands for ranges of sorted sets, by rank, by score or by name.
final class SortedSetRanges {
    private static final Pattern NAME_BOUND = Pattern.compile("(?s)[-+]|[\\[(].*");

    private enum By {
        RANK,
        SCORE,
        NAME
    }

    /// The options of a command that returns a range.
    private record Query(By by, boolean isReversed, boolean hasScores, long offset, long limit) {
        /// @param given what the name of the command says about its bounds
        static Query parse(
                RedisExecution run, RedisWords words, By given, boolean isReverseCommand, boolean mayHaveScores) {
            boolean isGeneral = given == By.RANK && !isReverseCommand;
            By by = given;
            boolean isReversed = isReverseCommand;
            boolean hasScores = false;
            long offset = 0;
            long limit = -1;
            for (int i = 4; i < words.size(); i++) {
                String option = words.option(i);
                if (option.equals("withscores") && mayHaveScores) {
                    hasScores = true;
                } else if (option.equals("limit") && i + 2 < words.size()) {
                    offset = words.integer(++i);
                    limit = words.integer(++i);
                } else if (option.equals("rev") && isGeneral && !isReversed) {
                    isReversed = true;
                } else if (option.equals("byscore") && isGeneral && by == By.RANK) {
                    by = By.SCORE;
                } else if (option.equals("bylex") && isGeneral && by == By.RANK && run.isAtThirdLevel()) {
                    by = By.NAME;
                } else {
                    throw CommandException.syntax();
                }
            }
            if (limit != -1 && by == By.RANK) {
                throw new CommandException(
                        "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
            }
            if (hasScores && by == By.NAME) {
                throw new CommandException("ERR syntax error, WITHSCORES not supported in combination with BYLEX");
            }
            return new Query(by, isReversed, hasScores, offset, limit);
        }
    }

    private SortedSetRanges() {}

    static List<RedisCommand> all() {
        return List.of(
                ofKey("zrange", -4, READ, (run, words) -> range(run, words, By.RANK, false)),
                ofKey("zrevrange", -4, READ, (run, words) -> range(run, words, By.RANK, true)),
                ofKey("zrangebyscore", -4, READ, (run, words) -> range(run, words, By.SCORE, false)),
                ofKey("zrevrangebyscore", -4, READ, (run, words) -> range(run, words, By.SCORE, true)),
                ofKey(
                        "zcount",
                        4,
                        READ,
                        (run, words) -> integer(byScore(run, words, false).count(run.keys()))),
                ofKey("zremrangebyscore", 4, REMOVE, SortedSetRanges::removeByScore),
                ofKey(
                        "zremrangebyrank",
                        4,
                        REMOVE,
                        (run, words) -> integer(remove(run, byRank(run, words, false), "zremrangebyrank"))),
                ofKey("zpopmin", -2, REMOVE, (run, words) -> pop(run, words, false)),
                ofKey("zpopmax", -2, REMOVE, (run, words) -> pop(run, words, true)));
    }

    static List<RedisCommand> ofThirdLevel() {
        return List.of(
                ofKey("zrangebylex", -4, READ, (run, words) -> range(run, words, By.NAME, false)),
                ofKey("zrevrangebylex", -4, READ, (run, words) -> range(run, words, By.NAME, true)),
                ofKey(
                        "zlexcount",
                        4,
                        READ,
                        (run, words) -> integer(byName(run, words, false).count(run.keys()))),
                ofKey("zremrangebylex", 4, REMOVE, SortedSetRanges::removeByName),
                new RedisCommand("zrangestore", -5, WRITE, 2, 1, SortedSetRanges::storeRange),
                new RedisCommand("bzpopmin", -3, REMOVE, -2, 1, (run, words) -> popFirst(run, words, false)),
                new RedisCommand("bzpopmax", -3, REMOVE, -2, 1, (run, words) -> popFirst(run, words, true)),
                withoutKey("zmpop", -4, REMOVE, SortedSetRanges::popMany).withCountedKeys(1),
                withoutKey("bzmpop", -5, REMOVE, SortedSetRanges::popMany).withCountedKeys(2));
    }

    private static RedisReply range(RedisExecution run, RedisWords words, By by, boolean isReversed) {
        Query query = Query.parse(run, words, by, isReversed, true);
        return reply(find(run, words, query), query.hasScores);
    }

    private static RedisReply storeRange(RedisExecution run, RedisWords words) {
        RedisWords source = words.without(1);
        List<Ranked> found = find(run, source, Query.parse(run, source, By.RANK, false, false));
        return store(run, run.key(words), found, "zrangestore");
    }

    private static List<Ranked> find(RedisExecution run, RedisWords words, Query query) {
        long limit = query.limit < 0 ? Integer.MAX_VALUE : query.limit;
        return switch (query.by) {
            case RANK -> byRank(run, words, query.isReversed);
            case SCORE -> window(run, byScore(run, words, query.isReversed), query.offset, limit, query.isReversed);
            case NAME ->
                withRanks(
                        run, window(run, byName(run, words, query.isReversed), query.offset, limit, query.isReversed));
        };
    }

    /// Returns all members of a sorted set in their order.
    static List<Ranked> members(RedisExecution run, RedisKey key) {
        var members = new ArrayList<Ranked>();
        RANKS.where(key).scan(run.keys()).forEach(row -> {
            members.add(row.key());
            run.keys()
                    .budget()
                    .read((long) key.name().length()
                            + members.getLast().member().length());
        });
        return members;
    }

    private static RedisReply reply(List<Ranked> members, boolean hasScores) {
        return hasScores
                ? new RedisReply.Pairs(withScores(members).toList())
                : array(members.stream().map(each -> bulk(each.member())));
    }

    /// Replaces a key by a sorted set of these members, and returns their number.
    static RedisReply store(RedisExecution run, RedisKey key, List<Ranked> members, String event) {
        if (KeyspaceCommands.prepareStore(run, key, members.size())) {
            for (Ranked each : members) {
                var part = new Part(key, each.member());
                SCORES.put(run.workspace(), part, new Score(each.score()));
                run.database.requireSpaceFor(part, ZSET);
            }
            run.database.changed(key, run.findOrNew(key, ZSET), event);
        }
        return integer(members.size());
    }

    /// Returns the members between two bounds such as `[a`, `(a`, `-` and `+`. Redis defines this
    /// only for members that all have the same score.
    private static Slice<Part, Score> byName(RedisExecution run, RedisWords words, boolean isReversed) {
        String min = words.quoted(isReversed ? 3 : 2);
        String max = words.quoted(isReversed ? 2 : 3);
        if (!NAME_BOUND.matcher(min).matches() || !NAME_BOUND.matcher(max).matches()) {
            throw new CommandException("ERR min or max not valid string range item");
        }
        RedisKey key = run.key(words, ZSET);
        var members = SCORES.where(key);
        var first = new Part(key, boundOf(words.get(isReversed ? 3 : 2)));
        var last = new Part(key, boundOf(words.get(isReversed ? 2 : 3)));
        if (min.equals("+") || max.equals("-")) {
            return members.before(key);
        }
        members = min.startsWith("(") ? members.after(first) : members.from(first);
        return max.equals("+") ? members : max.startsWith("(") ? members.before(last) : members.through(last);
    }

    private static Bytes boundOf(Bytes word) {
        return Bytes.wrap(Arrays.copyOfRange(word.array(), 1, word.length()));
    }

    private static List<Ranked> withRanks(RedisExecution run, List<Part> members) {
        return members.stream()
                .map(each -> new Ranked(
                        each.key(),
                        Ranked.orderOf(Objects.requireNonNull(SCORES.get(run.keys(), each))
                                .value()),
                        each.name()))
                .toList();
    }

    private static RedisReply removeByName(RedisExecution run, RedisWords words) {
        List<Part> members = byName(run, words, false).keys(run.keys(), Integer.MAX_VALUE);
        return integer(remove(run, withRanks(run, members), "zremrangebylex"));
    }

    private static Stream<RedisReply> withScores(List<Ranked> members) {
        return members.stream().flatMap(each -> Stream.of(bulk(each.member()), new RedisReply.Real(each.score())));
    }

    private static List<Ranked> byRank(RedisExecution run, RedisWords words, boolean isReversed) {
        long start = words.integer(2);
        long stop = words.integer(3);
        var all = RANKS.where(run.key(words, ZSET));
        var window = IndexWindow.of(start, stop, all.count(run.keys()));
        return window(run, all, window.offset(), window.count(), isReversed);
    }

    private static Slice<Ranked, Empty> byScore(RedisExecution run, RedisWords words, boolean isReversed) {
        String min = words.text(isReversed ? 3 : 2);
        String max = words.text(isReversed ? 2 : 3);
        long first = orderOf(run, min) + (min.startsWith("(") ? 1 : 0);
        long last = orderOf(run, max) - (max.startsWith("(") ? 1 : 0);
        RedisKey key = run.key(words, ZSET);
        return RANKS.where(key).from(key, first).through(key, last);
    }

    private static long orderOf(RedisExecution run, String bound) {
        String number = bound.startsWith("(") ? bound.substring(1) : bound;
        double score = number.isEmpty()
                ? 0
                : run.isAtThirdLevel() ? RedisNumbers.boundOf(number) : RedisNumbers.realOf(number);
        if (Double.isNaN(score)) {
            throw new CommandException("ERR min or max is not a float");
        }
        return Ranked.orderOf(score);
    }

    /// Returns up to `limit` members after skipping `offset` members. If the order is reversed, the
    /// offset counts from the end.
    private static <K> List<K> window(
            RedisExecution run, Slice<K, ?> members, long offset, long limit, boolean isReversed) {
        int size = members.count(run.keys());
        if (offset < 0 || offset >= size || limit == 0) {
            return List.of();
        }
        int count = (int) Math.min(limit, size - offset);
        int first = (int) (isReversed ? size - offset - count : offset);
        List<K> found = members.keys(run.keys(), first + count).subList(first, first + count);
        return isReversed ? found.reversed() : found;
    }

    private static RedisReply removeByScore(RedisExecution run, RedisWords words) {
        return integer(remove(run, byScore(run, words, false).keys(run.keys(), Integer.MAX_VALUE), "zremrangebyscore"));
    }

    private static int remove(RedisExecution run, List<Ranked> members, String event) {
        if (!members.isEmpty()) {
            RedisKey key = members.getFirst().key();
            members.forEach(each -> SCORES.delete(run.workspace(), new Part(key, each.member())));
            run.database.changed(key, run.findOrNew(key, ZSET), event);
        }
        return members.size();
    }

    private static RedisReply pop(RedisExecution run, RedisWords words, boolean isReversed) {
        if (words.size() > 3) {
            throw CommandException.syntax();
        }
        long count = words.size() == 3 ? words.count(2) : 1;
        List<Ranked> taken = take(run, words.get(1), count, isReversed);
        return words.size() == 3 ? new RedisReply.Pairs(withScores(taken).toList()) : array(withScores(taken));
    }

    private static List<Ranked> take(RedisExecution run, Bytes name, long count, boolean isReversed) {
        RedisKey key = run.database.key(name);
        run.database.find(key, ZSET);
        List<Ranked> taken = window(run, RANKS.where(key), 0, count, isReversed);
        remove(run, taken, isReversed ? "zpopmax" : "zpopmin");
        return taken;
    }

    /// Implements `BZPOPMIN` and `BZPOPMAX`. It never blocks.
    private static RedisReply popFirst(RedisExecution run, RedisWords words, boolean isReversed) {
        words.timeoutMillis();
        for (Bytes name : words.words().subList(1, words.size() - 1)) {
            List<Ranked> taken = take(run, name, 1, isReversed);
            if (!taken.isEmpty()) {
                return array(Stream.concat(Stream.of(bulk(name)), withScores(taken)));
            }
        }
        return NULL_ARRAY;
    }

    /// Implements `ZMPOP` and `BZMPOP`. It never blocks.
    private static RedisReply popMany(RedisExecution run, RedisWords words) {
        return ListCommands.popFromFirst(words, "max", "min", (single, isReversed) -> {
            List<Ranked> taken = take(run, single.get(1), single.integer(2), isReversed);
            return taken.isEmpty() ? NULL_ARRAY : array(taken.stream().map(each -> array(withScores(List.of(each)))));
        });
    }
}
