package io.althing.compatibility.redis;

import io.althing.feature.redis.state.reply.DoubleText;
import io.althing.platform.differential.Difference;
import io.althing.platform.differential.Differential;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.redis.RespClient;
import io.althing.testkit.redis.ValkeyProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Random commands, scripts and transactions get the same replies, errors and keyspace
/// notifications from a cluster and from Valkey.
@Tag("extended")
class CommandDifferentialTest {
    private static final int ROUNDS = 40;
    private static final int PIPELINED = 100;
    private static final int SCRIPTS = 10;

    /// Follows each group, so that the subscribers know where its notifications end.
    private static final List<String> MARK = List.of("publish", "__keymark", "");

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void repliesAreEqual(int version) throws IOException {
        Path program = ForeignPrograms.find("valkey-server");

        try (var valkey = ValkeyProcess.start(program, folder);
                var real = new RespClient(valkey.port());
                var ours = SharedRedis.connect(version - 2);
                var realEvents = new RespClient(valkey.port());
                var ourEvents = SharedRedis.connect(2)) {
            realEvents.run("PSUBSCRIBE __key*");
            ourEvents.run("PSUBSCRIBE __key*");
            for (var client : List.of(real, ours)) {
                client.run("HELLO " + version);
            }
            Differential.of(
                            random -> generate(random.nextLong() + version),
                            groups -> compare(groups, List.of(real, ours), List.of(realEvents, ourEvents)))
                    .shrinkingBy(Differential::shorterLists)
                    .check(ROUNDS);
            ours.call("CONFIG", "SET", "notify-keyspace-events", "");
        }
    }

    /// Returns groups of commands. A transaction is one group, so that shrinking leaves none open.
    private static List<List<List<String>>> generate(long seed) {
        return Stream.concat(
                        Stream.generate(new RandomCommands(seed)::next).limit(PIPELINED),
                        Stream.generate(new RandomScripts(seed)::next)
                                .limit(SCRIPTS)
                                .map(script -> List.of(script)))
                .toList();
    }

    /// Sorts the elements of a reply. The markers of its arrays and sets are kept among them.
    private static String sorted(String reply) {
        return Stream.of(reply.split(", |\\[|]", -1)).sorted().collect(Collectors.joining(" "));
    }

    /// Returns whether a command, or the transaction that it ends, returns coordinates.
    private static boolean usesPlaces(List<List<String>> commands, int last) {
        int first = commands.subList(0, last).lastIndexOf(MARK) + 1;
        return commands.subList(first, last + 1).stream()
                .flatMap(List::stream)
                .anyMatch(word -> word.matches("geopos|withcoord"));
    }

    /// Valkey prints coordinates with 17 decimals. We print the shortest text of the same number.
    private static String withShortCoordinates(String reply) {
        return Pattern.compile("-?\\d+\\.\\d{12,17}(?![\\de])")
                .matcher(reply)
                .replaceAll(number -> DoubleText.of(Double.parseDouble(number.group())));
    }

    private static String eventsUntilMark(RespClient subscriber) throws IOException {
        var events = new StringBuilder();
        for (String next = subscriber.read(); !next.contains("__keymark"); next = subscriber.read()) {
            events.append(next.replace("*[$pmessage, $__key*, ", "["));
        }
        return events.toString();
    }

    /// Returns the first difference: later ones can follow from it.
    private static List<Difference> compare(
            List<List<List<String>>> groups, List<RespClient> clients, List<RespClient> subscribers)
            throws IOException {
        RespClient real = clients.getFirst();
        RespClient ours = clients.getLast();
        var commands = new ArrayList<>(List.of(
                List.of("flushall"),
                List.of("select", "0"),
                List.of("client", "setname", ""),
                List.of("config", "set", "notify-keyspace-events", "KEg$lshzxn")));
        for (var group : groups) {
            commands.addAll(group);
            commands.add(MARK);
        }
        String bytes = commands.stream().map(RespClient::encode).collect(Collectors.joining());
        real.send(bytes);
        ours.send(bytes);
        List<Difference> first = List.of();
        for (int i = 0; i < commands.size(); i++) {
            // Valkey has dropped or replaced the name of Redis in these errors, and omits a script's SHA-1.
            String expected = real.read()
                    .replace("Unknown command called", "Unknown Redis command called")
                    .replace("calling command", "calling Redis command");
            String actual = ours.read()
                    .replace("from script: 'nothing'", "from script")
                    .replaceAll("script: [0-9a-f]{40}, on", "script: on");
            if (usesPlaces(commands, i)) {
                expected = withShortCoordinates(expected);
            }
            if (RandomCommands.isUnordered(commands.get(i))) {
                expected = sorted(expected);
                actual = sorted(actual);
            }
            if (commands.get(i).equals(MARK)) {
                expected = eventsUntilMark(subscribers.getFirst());
                actual = eventsUntilMark(subscribers.getLast());
            }
            if (first.isEmpty()) {
                String name = commands.get(i).equals(MARK)
                        ? "events of " + commands.subList(Math.max(0, i - 3), i)
                        : String.join(" ", commands.get(i));
                first = Difference.between(name, expected, actual);
            }
        }
        return first;
    }
}
