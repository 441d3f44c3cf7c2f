package io.althing.compatibility.redis;

import io.althing.platform.differential.Difference;
import io.althing.platform.differential.Differential;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.redis.RespClient;
import io.althing.testkit.redis.ValkeyProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Random commands, scripts and transactions get the same replies and errors from a member and from
/// Valkey.
@Tag("extended")
class CommandDifferentialTest {
    private static final int ROUNDS = 40;
    private static final int PIPELINED = 100;
    private static final int SCRIPTS = 10;

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void repliesAreEqual(int version) throws IOException {
        Path program = ForeignPrograms.find("valkey-server");

        try (var valkey = ValkeyProcess.start(program, folder);
                var real = new RespClient(valkey.port());
                var ours = SharedRedis.connect(version - 2)) {
            for (var client : List.of(real, ours)) {
                client.run("HELLO " + version);
            }
            Differential.of(random -> generate(random.nextLong() + version), groups -> compare(groups, real, ours))
                    .shrinkingBy(Differential::shorterLists)
                    .check(ROUNDS);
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

    /// Returns the first difference: later ones can follow from it.
    private static List<Difference> compare(List<List<List<String>>> groups, RespClient real, RespClient ours)
            throws IOException {
        var commands = new ArrayList<>(List.of(List.of("flushall")));
        groups.forEach(commands::addAll);
        String bytes = commands.stream().map(RespClient::encode).collect(Collectors.joining());
        real.send(bytes);
        ours.send(bytes);
        List<Difference> first = List.of();
        for (int i = 0; i < commands.size(); i++) {
            // Valkey has dropped or replaced the name of Redis in these errors, and omits a script's SHA-1.
            String expected = real.read()
                    .replace("Unknown command called", "Unknown Redis command called")
                    .replace("calling command", "calling Redis command");
            String actual = ours.read().replaceAll("script: [0-9a-f]{40}, on", "script: on");
            if (RandomCommands.isUnordered(commands.get(i))) {
                expected = sorted(expected);
                actual = sorted(actual);
            }
            if (first.isEmpty()) {
                first = Difference.between(String.join(" ", commands.get(i)), expected, actual);
            }
        }
        return first;
    }
}
