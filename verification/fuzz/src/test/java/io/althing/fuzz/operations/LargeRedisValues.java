package io.althing.fuzz.operations;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.feature.redis.state.RedisModule;
import io.althing.feature.redis.state.RedisOperation;
import io.althing.feature.redis.state.RedisResult;
import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.data.RedisRights;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Sends transactions of valid commands to the largest values of Redis. [RedisScenarios] guesses
/// arguments, so it does not get past the syntax of a command such as `GEOSEARCH`.
/// `large-redis-values.txt` has the commands, and explains their notation.
final class LargeRedisValues {
    /// Just below the limit of a key, so that a command can still add elements.
    private static final int ELEMENTS = 49_000;

    private static final int ELEMENTS_PER_COMMAND = 1_000;
    private static final int REPEATS = 30;
    private static final Pattern REPEATED = Pattern.compile("\\{(.*)}");

    private LargeRedisValues() {}

    static Stream<CostScenario> all() {
        try (InputStream in = LargeRedisValues.class.getResourceAsStream("large-redis-values.txt")) {
            String text = new String(Objects.requireNonNull(in).readAllBytes(), UTF_8);
            return Stream.of(text.replaceAll("(?m)^#.*\n", "").strip().split("\n\n+"))
                    .map(block -> block.lines().toList())
                    .map(lines -> new CostScenario("redis large " + lines.getFirst(), List.of(), false, meter -> {
                        lines.stream().filter(line -> line.startsWith("fill ")).forEach(line -> fill(meter, line));
                        List<String> uses = lines.stream()
                                .filter(line -> !line.startsWith("fill "))
                                .toList();
                        uses.forEach(line -> measure(meter, line));
                        // The measured transactions are undone, and so have no replies.
                        uses.forEach(line -> run(meter, line, 0));
                    }));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void fill(ApplyMeter meter, String line) {
        for (int first = 0; first < (line.contains("{") ? ELEMENTS : 1); first += ELEMENTS_PER_COMMAND) {
            run(meter, line.substring("fill ".length()), first);
        }
    }

    private static void measure(ApplyMeter meter, String line) {
        // The first run warms the JIT compiler up.
        meter.prepare(List.of(asRoot(new Command.Batch(List.of(command(line, 0, 1), RedisScenarios.FAILING)))));
        meter.measure(line, new Command.Batch(List.of(command(line, 0, REPEATS), RedisScenarios.FAILING)));
    }

    private static Command asRoot(Command command) {
        return new Command.Authenticated("root", command);
    }

    private static void run(ApplyMeter meter, String line, int first) {
        CommandResult result =
                meter.prepare(List.of(asRoot(command(line, first, 1)))).getFirst();
        if (!(result instanceof CommandResult.ModuleResult(var _, RedisResult executed))
                || executed.replies().getFirst() instanceof RedisReply.Failure) {
            throw new IllegalStateException("the command " + line + " has failed: " + result);
        }
    }

    private static Command command(String line, int first, int repeats) {
        String text = REPEATED.matcher(line.replace("~", "x".repeat(40)))
                .replaceAll(part -> IntStream.range(first, first + ELEMENTS_PER_COMMAND)
                        // The factor is a prime, so the numbers are distinct and not in order.
                        .mapToObj(i -> part.group(1)
                                .replace("#", "" + i * 7_919 % ELEMENTS)
                                .replace("%", "" + i * 6_007 % ELEMENTS))
                        .collect(Collectors.joining(" ")));
        var words = new RedisWords(Stream.of(text.split(" ")).map(Bytes::utf8).toList());
        return RedisModule.MACHINE.command(
                new RedisOperation.Execute(0, Collections.nCopies(repeats, words), List.of(), RedisRights.ALL));
    }
}
