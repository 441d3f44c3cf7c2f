package io.althing.fuzz.operations;

import io.althing.feature.redis.state.RedisModule;
import io.althing.feature.redis.state.RedisOperation;
import io.althing.feature.redis.state.command.RedisCommand;
import io.althing.feature.redis.state.command.RedisCommands;
import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.data.RedisRights;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Sends each command of Redis to a large value of each type. These commands are lists of words, so
/// the types of the operations do not describe them.
final class RedisScenarios {
    private static final int ELEMENTS = 3_000;
    private static final int REPEATS = 8;
    private static final String NAMES = repeated("e#");
    private static final String PAIRS = repeated("# e#");

    /// The command that fills the key `k`, for each type.
    private static final List<String> FILLS = List.of(
            "set k " + "7".repeat(100_000),
            "mset " + repeated("e# v"),
            "rpush k " + NAMES,
            "hset k " + repeated("e# #"),
            "sadd k " + NAMES,
            "zadd k " + PAIRS);

    /// The arguments to try with each command. Most of them are errors for most commands.
    private static final List<String> ARGUMENTS = Stream.concat(
                    Stream.of("*x*y", "0 match *x*y count 9999", "2 k k", "k k k", "d k k", "d 2 k k", NAMES),
                    Stream.of(
                                    "",
                                    "0",
                                    "2999",
                                    "-2999",
                                    "e2999",
                                    "d",
                                    "0 -1",
                                    "0 e2999",
                                    "1500 x",
                                    "e1 1",
                                    "-inf +inf",
                                    "- +",
                                    "0 count 9999",
                                    "before e2999 x",
                                    "d left right",
                                    "d e2999",
                                    NAMES,
                                    PAIRS)
                            .map(rest -> "k " + rest))
            .toList();

    /// Fails, so that the commands before it in a batch are undone and the data stays large.
    static final Command FAILING = new Command.Put(Bytes.utf8("k"), Bytes.EMPTY, 404, false, false, false);

    private RedisScenarios() {}

    static Stream<CostScenario> all() {
        return FILLS.stream()
                .map(fill -> new CostScenario("redis " + start(fill), List.of(), false, meter -> {
                    if (!meter.measure("filling", command(fill, 1))) {
                        throw new IllegalStateException("the store has refused " + start(fill));
                    }
                    for (RedisCommand each : RedisCommands.all()) {
                        for (String arguments : ARGUMENTS) {
                            String line = each.name() + " " + arguments;
                            Command request = command(line, line.length() > ELEMENTS ? 1 : REPEATS);
                            meter.measure(start(line), new Command.Batch(List.of(request, FAILING)));
                        }
                    }
                }));
    }

    private static Command command(String line, int repeats) {
        var words = new RedisWords(Stream.of(line.split(" ")).map(Bytes::utf8).toList());
        return RedisModule.MACHINE.command(
                new RedisOperation.Execute(0, Collections.nCopies(repeats, words), List.of(), RedisRights.ALL));
    }

    private static String repeated(String pattern) {
        return IntStream.range(0, ELEMENTS)
                .mapToObj(i -> pattern.replace("#", "" + i))
                .collect(Collectors.joining(" "));
    }

    private static String start(String line) {
        return line.substring(0, Math.min(line.length(), 32));
    }
}
