package io.althing.feature.redis.state.command;

import static io.althing.feature.redis.state.command.RedisCommand.Effect.READ;
import static io.althing.feature.redis.state.command.RedisCommand.Effect.WRITE;
import static io.althing.feature.redis.state.command.RedisCommand.ofKey;
import static io.althing.feature.redis.state.command.RedisCommand.withoutKey;
import static io.althing.feature.redis.state.command.RedisReplies.array;
import static io.althing.feature.redis.state.command.RedisReplies.bulk;
import static io.althing.feature.redis.state.command.RedisReplies.integer;
import static io.althing.feature.redis.state.data.RedisValue.Type.SET;
import static io.althing.feature.redis.state.data.RedisValue.Type.ZSET;

import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.feature.redis.state.data.RedisTables.Ranked;
import io.althing.feature.redis.state.data.RedisValue;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The commands for the union, the intersection and the difference of sorted sets. A source may
/// also be a plain set, whose members then have the score 1. An instance holds one command's
/// arguments.
final class SortedSetCombinations {
    /// The charge for putting one member into a tree, combining it and sorting it.
    private static final int MEMBER_STEPS = 30;

    private enum Kind {
        UNION,
        INTER,
        DIFF
    }

    /// What a command does with the combination.
    private enum Use {
        REPLY,
        STORE,
        COUNT
    }

    private record Source(RedisKey key, boolean isPlain, int size, double weight) {}

    private final RedisExecution run;
    private final Kind kind;
    private final List<Source> sources = new ArrayList<>();
    private String aggregate = "sum";
    private boolean hasScores;
    private long limit;

    private SortedSetCombinations(RedisExecution run, RedisWords words, Kind kind, Use use) {
        this.run = run;
        this.kind = kind;
        int first = use == Use.STORE ? 3 : 2;
        long count = words.integer(first - 1);
        if (count < 1) {
            throw new CommandException("ERR at least 1 input key is needed for '" + words.name() + "' command");
        }
        if (count > words.size() - first) {
            throw CommandException.syntax();
        }
        for (Bytes name : words.from(first).subList(0, (int) count)) {
            RedisKey key = run.database.key(name);
            boolean isPlain = run.database.find(key) instanceof RedisValue value && value.type() == SET;
            RedisValue.Type type = isPlain ? SET : ZSET;
            run.database.find(key, type);
            sources.add(
                    new Source(key, isPlain, RedisTables.elementsOf(key, type).count(run.keys()), 1));
        }
        parseOptions(words, first + (int) count, use);
    }

    static List<RedisCommand> ofThirdLevel() {
        var all = new ArrayList<RedisCommand>();
        for (Kind kind : Kind.values()) {
            String name = "z" + kind.name().toLowerCase(Locale.ROOT);
            all.add(withoutKey(name, -3, READ, (run, words) -> reply(run, words, kind))
                    .withCountedKeys(1));
            all.add(ofKey(name + "store", -4, WRITE, (run, words) -> store(run, words, kind))
                    .withCountedKeys(2));
        }
        all.add(withoutKey("zintercard", -3, READ, SortedSetCombinations::count).withCountedKeys(1));
        return all;
    }

    private void parseOptions(RedisWords words, int first, Use use) {
        boolean hasWeights = kind != Kind.DIFF && use != Use.COUNT;
        for (int i = first; i < words.size(); i++) {
            String option = words.option(i);
            if (option.equals("weights") && hasWeights && i + sources.size() < words.size()) {
                for (int n = 0; n < sources.size(); n++) {
                    run.step(2 + words.get(++i).length() / 2);
                    double weight = RedisNumbers.scoreOf(words.text(i));
                    if (Double.isNaN(weight)) {
                        throw new CommandException("ERR weight value is not a float");
                    }
                    Source old = sources.get(n);
                    sources.set(n, new Source(old.key, old.isPlain, old.size, weight));
                }
            } else if (option.equals("aggregate")
                    && hasWeights
                    && List.of("sum", "min", "max").contains(words.option(i + 1))) {
                aggregate = words.option(++i);
            } else if (option.equals("withscores") && use == Use.REPLY) {
                hasScores = true;
            } else if (option.equals("limit") && use == Use.COUNT) {
                limit = words.integer(++i, 0, "ERR LIMIT can't be negative");
            } else {
                throw CommandException.syntax();
            }
        }
    }

    /// Returns the members of a source with their weighted scores. Infinity times 0 is not a
    /// number.
    private Map<Bytes, Double> read(Source source) {
        run.step((long) MEMBER_STEPS * source.size);
        var scores = new TreeMap<Bytes, Double>();
        if (source.isPlain) {
            SetCommands.members(run, source.key).forEach(name -> scores.put(name, source.weight));
        } else {
            SortedSetRanges.members(run, source.key)
                    .forEach(each -> scores.put(each.member(), each.score() * source.weight));
        }
        return scores;
    }

    private static double orZero(double score) {
        return Double.isNaN(score) ? 0 : score;
    }

    private double aggregate(double score, double other) {
        return switch (aggregate) {
            case "min" -> other < score ? other : score;
            case "max" -> other > score ? other : score;
            default -> orZero(score + other);
        };
    }

    private Map<Bytes, Double> combine() {
        // Redis starts with the smallest set, and the order decides how sums are rounded.
        if (kind != Kind.DIFF) {
            sources.sort(Comparator.comparingInt(Source::size));
        }
        Map<Bytes, Double> result = read(sources.getFirst());
        result.replaceAll((_, score) -> orZero(score));
        for (Source source : sources.subList(1, sources.size())) {
            Map<Bytes, Double> other = read(source);
            switch (kind) {
                case UNION -> other.forEach((name, score) -> result.merge(name, orZero(score), this::aggregate));
                case DIFF -> other.keySet().forEach(result::remove);
                case INTER -> {
                    result.keySet().retainAll(other.keySet());
                    result.replaceAll((name, score) -> aggregate(score, Objects.requireNonNull(other.get(name))));
                }
            }
        }
        return result;
    }

    private List<Ranked> ranked(Map<Bytes, Double> scores) {
        RedisKey key = sources.getFirst().key;
        return scores.entrySet().stream()
                .map(each -> new Ranked(key, Ranked.orderOf(each.getValue()), each.getKey()))
                .sorted(Comparator.comparingLong(Ranked::order))
                .toList();
    }

    private static RedisReply reply(RedisExecution run, RedisWords words, Kind kind) {
        var combination = new SortedSetCombinations(run, words, kind, Use.REPLY);
        Map<Bytes, Double> scores = combination.combine();
        Stream<Bytes> names = combination.ranked(scores).stream().map(Ranked::member);
        // A rank has lost the sign of -0, so the reply takes the scores from the map.
        return combination.hasScores
                ? new RedisReply.Pairs(names.flatMap(name ->
                                Stream.of(bulk(name), new RedisReply.Real(Objects.requireNonNull(scores.get(name)))))
                        .toList())
                : array(names.map(RedisReplies::bulk));
    }

    private static RedisReply store(RedisExecution run, RedisWords words, Kind kind) {
        var combination = new SortedSetCombinations(run, words, kind, Use.STORE);
        List<Ranked> members = combination.ranked(combination.combine());
        return SortedSetRanges.store(run, run.key(words), members, words.name());
    }

    private static RedisReply count(RedisExecution run, RedisWords words) {
        var combination = new SortedSetCombinations(run, words, Kind.INTER, Use.COUNT);
        int size = combination.combine().size();
        return integer(combination.limit == 0 ? size : Math.min(size, combination.limit));
    }
}
