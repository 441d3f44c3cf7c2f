package io.althing.feature.redis.state.command;

import static io.althing.feature.redis.state.command.RedisCommand.Effect.READ;
import static io.althing.feature.redis.state.command.RedisCommand.Effect.WRITE;
import static io.althing.feature.redis.state.command.RedisCommand.withoutKey;
import static io.althing.feature.redis.state.command.RedisReplies.integer;
import static io.althing.feature.redis.state.data.RedisValue.Type.SET;

import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The commands for the intersection, the union and the difference of sets.
final class SetCombinations {
    private interface Combination {
        List<Bytes> of(RedisExecution run, List<RedisKey> sets);
    }

    private SetCombinations() {}

    static List<RedisCommand> all() {
        return Stream.of(
                        commands("sinter", SetCombinations::intersection),
                        commands("sunion", SetCombinations::union),
                        commands("sdiff", SetCombinations::difference),
                        List.of(withoutKey("sintercard", -3, READ, SetCombinations::countIntersection)
                                .withCountedKeys(1)))
                .flatMap(List::stream)
                .toList();
    }

    /// Returns the command that replies with a combination, and the command that stores it.
    private static List<RedisCommand> commands(String name, Combination combination) {
        RedisCommand.Handler reply = (run, words) -> SetCommands.setOf(combination.of(run, sets(run, words.from(1))));
        RedisCommand.Handler store = (run, words) -> {
            List<Bytes> members = combination.of(run, sets(run, words.from(2)));
            KeyspaceCommands.prepareStore(run, run.key(words), members.size());
            return integer(SetCommands.add(run, run.key(words), members, words.name()));
        };
        return List.of(
                new RedisCommand(name, -2, READ, -1, 1, reply),
                new RedisCommand(name + "store", -3, WRITE, -1, 1, store));
    }

    /// Returns the keys with these names, after checking that each is a set or does not exist.
    private static List<RedisKey> sets(RedisExecution run, List<Bytes> names) {
        List<RedisKey> keys = names.stream().map(run.database::key).toList();
        keys.forEach(key -> run.database.find(key, SET));
        return keys;
    }

    private static List<Bytes> intersection(RedisExecution run, List<RedisKey> sets) {
        RedisKey smallest = sets.stream()
                .min(Comparator.comparingInt(key -> SetCommands.size(run, key)))
                .orElseThrow();
        var others = new ArrayList<>(sets);
        others.remove(smallest);
        return SetCommands.members(run, smallest).stream()
                .filter(name -> others.stream().allMatch(key -> SetCommands.contains(run, key, name)))
                .toList();
    }

    private static List<Bytes> union(RedisExecution run, List<RedisKey> sets) {
        var members = new TreeSet<Bytes>();
        sets.forEach(key -> members.addAll(SetCommands.members(run, key)));
        return List.copyOf(members);
    }

    private static List<Bytes> difference(RedisExecution run, List<RedisKey> sets) {
        return SetCommands.members(run, sets.getFirst()).stream()
                .filter(name -> sets.stream().skip(1).noneMatch(key -> SetCommands.contains(run, key, name)))
                .toList();
    }

    private static RedisReply countIntersection(RedisExecution run, RedisWords words) {
        long count = words.integer(1, 1, "ERR numkeys should be greater than 0");
        if (count > words.size() - 2) {
            throw new CommandException("ERR Number of keys can't be greater than number of args");
        }
        int end = 2 + (int) count;
        long limit = 0;
        for (int i = end; i < words.size(); i += 2) {
            if (!words.option(i).equals("limit")) {
                throw CommandException.syntax();
            }
            limit = words.integer(i + 1, 0, "ERR LIMIT can't be negative");
        }
        int size = intersection(run, sets(run, words.words().subList(2, end))).size();
        return integer(limit == 0 ? size : Math.min(size, limit));
    }
}
