package io.althing.feature.redis.state.command;

import static io.althing.feature.redis.state.command.RedisCommand.Effect.READ;
import static io.althing.feature.redis.state.command.RedisCommand.Effect.REMOVE;
import static io.althing.feature.redis.state.command.RedisCommand.ofKey;
import static io.althing.feature.redis.state.command.RedisReplies.array;
import static io.althing.feature.redis.state.command.RedisReplies.bulk;
import static io.althing.feature.redis.state.command.RedisReplies.integer;
import static io.althing.feature.redis.state.data.RedisTables.RANKS;
import static io.althing.feature.redis.state.data.RedisTables.SCORES;
import static io.althing.feature.redis.state.data.RedisValue.Type.ZSET;

import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisTables.Part;
import io.althing.feature.redis.state.data.RedisTables.Ranked;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.platform.state.Empty;
import io.althing.platform.state.Slice;
import java.util.List;
import java.util.stream.Stream;

/// The commands for ranges of sorted sets, by rank or by score.
final class SortedSetRanges {
    private SortedSetRanges() {}

    static List<RedisCommand> all() {
        return List.of(
                ofKey("zrange", -4, READ, (run, words) -> range(run, words, false, false)),
                ofKey("zrevrange", -4, READ, (run, words) -> range(run, words, false, true)),
                ofKey("zrangebyscore", -4, READ, (run, words) -> range(run, words, true, false)),
                ofKey("zrevrangebyscore", -4, READ, (run, words) -> range(run, words, true, true)),
                ofKey(
                        "zcount",
                        4,
                        READ,
                        (run, words) -> integer(byScore(run, words, false).count(run.keys()))),
                ofKey("zremrangebyscore", 4, REMOVE, SortedSetRanges::removeByScore),
                ofKey("zremrangebyrank", 4, REMOVE, (run, words) -> integer(remove(run, byRank(run, words, false)))),
                ofKey("zpopmin", -2, REMOVE, (run, words) -> pop(run, words, false)),
                ofKey("zpopmax", -2, REMOVE, (run, words) -> pop(run, words, true)));
    }

    private static RedisReply range(
            RedisExecution run, RedisWords words, boolean isScoreCommand, boolean isReverseCommand) {
        boolean isGeneral = !isScoreCommand && !isReverseCommand;
        boolean isByScore = isScoreCommand;
        boolean isReversed = isReverseCommand;
        boolean hasScores = false;
        long offset = 0;
        long limit = -1;
        for (int i = 4; i < words.size(); i++) {
            String option = words.option(i);
            if (option.equals("withscores")) {
                hasScores = true;
            } else if (option.equals("limit") && i + 2 < words.size()) {
                offset = words.integer(++i);
                limit = words.integer(++i);
            } else if (option.equals("rev") && isGeneral && !isReversed) {
                isReversed = true;
            } else if (option.equals("byscore") && isGeneral && !isByScore) {
                isByScore = true;
            } else {
                throw CommandException.syntax();
            }
        }
        if (limit != -1 && !isByScore) {
            throw new CommandException(
                    "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
        }
        List<Ranked> found = isByScore
                ? window(
                        run, byScore(run, words, isReversed), offset, limit < 0 ? Integer.MAX_VALUE : limit, isReversed)
                : byRank(run, words, isReversed);
        return hasScores
                ? new RedisReply.Pairs(withScores(found).toList())
                : array(found.stream().map(each -> bulk(each.member())));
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
        long first = orderOf(min) + (min.startsWith("(") ? 1 : 0);
        long last = orderOf(max) - (max.startsWith("(") ? 1 : 0);
        RedisKey key = run.key(words, ZSET);
        return RANKS.where(key).from(key, first).through(key, last);
    }

    private static long orderOf(String bound) {
        String number = bound.startsWith("(") ? bound.substring(1) : bound;
        double score = number.isEmpty() ? 0 : RedisNumbers.realOf(number);
        if (Double.isNaN(score)) {
            throw new CommandException("ERR min or max is not a float");
        }
        return Ranked.orderOf(score);
    }

    /// Returns up to `limit` members after skipping `offset` members. If the order is reversed, the
    /// offset counts from the end.
    private static List<Ranked> window(
            RedisExecution run, Slice<Ranked, Empty> members, long offset, long limit, boolean isReversed) {
        int size = members.count(run.keys());
        if (offset < 0 || offset >= size || limit == 0) {
            return List.of();
        }
        int count = (int) Math.min(limit, size - offset);
        int first = (int) (isReversed ? size - offset - count : offset);
        List<Ranked> found = members.keys(run.keys(), first + count).subList(first, first + count);
        return isReversed ? found.reversed() : found;
    }

    private static RedisReply removeByScore(RedisExecution run, RedisWords words) {
        return integer(remove(run, byScore(run, words, false).keys(run.keys(), Integer.MAX_VALUE)));
    }

    private static int remove(RedisExecution run, List<Ranked> members) {
        if (!members.isEmpty()) {
            RedisKey key = members.getFirst().key();
            members.forEach(each -> SCORES.delete(run.workspace(), new Part(key, each.member())));
            run.database.changed(key, run.findOrNew(key, ZSET));
        }
        return members.size();
    }

    private static RedisReply pop(RedisExecution run, RedisWords words, boolean isReversed) {
        if (words.size() > 3) {
            throw CommandException.syntax();
        }
        long count = words.size() == 3 ? words.count(2) : 1;
        List<Ranked> taken = window(run, RANKS.where(run.key(words, ZSET)), 0, count, isReversed);
        remove(run, taken);
        return words.size() == 3 ? new RedisReply.Pairs(withScores(taken).toList()) : array(withScores(taken));
    }
}
