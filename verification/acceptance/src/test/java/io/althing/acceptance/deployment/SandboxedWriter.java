package io.althing.acceptance.deployment;

import io.althing.client.AlthingOptions;
import io.althing.client.Tls;
import io.althing.testkit.process.ChildProgram;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs a [ClusterWriter] in a process of its own, inside a [Sandbox].
final class SandboxedWriter implements AutoCloseable {
    private static final String RESULT = "voters:";

    private final Process process;

    /// @param arguments the endpoints, separated by commas, and for TLS the authority's certificate
    SandboxedWriter(List<String> wrapper, String... arguments) throws IOException {
        process = ChildProgram.smallJvm(SandboxedWriter.class.getName())
                .arguments(arguments)
                .wrappedIn(wrapper)
                .startPiped();
    }

    /// Works like [ClusterWriter#awaitVoters].
    Map<String, Long> awaitVoters(int voters, Long... gone) throws IOException {
        String request = Stream.of(gone).map(id -> " " + id).collect(Collectors.joining("", "" + voters, "\n"));
        process.outputWriter().append(request).flush();
        var output = new StringBuilder();
        for (String line; (line = process.inputReader().readLine()) != null; ) {
            if (line.startsWith(RESULT)) {
                Map<String, Long> ids = new HashMap<>();
                Stream.of(line.split(" "))
                        .skip(1)
                        .map(member -> member.split("=", 2))
                        .forEach(member -> ids.put(member[0], Long.parseLong(member[1])));
                return ids;
            }
            System.out.println(line);
            output.append(line).append('\n');
        }
        throw new AssertionError("the writer has ended: " + output);
    }

    @Override
    public void close() {
        ChildProgram.kill(process);
    }

    public static void main(String[] arguments) throws IOException {
        AlthingOptions options = AlthingOptions.defaults();
        try (var writer = new ClusterWriter(
                List.of(arguments[0].split(",")),
                arguments.length > 1 ? options.tls(Tls.trusting(Path.of(arguments[1]))) : options)) {
            var requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line; (line = requests.readLine()) != null; ) {
                List<Long> numbers =
                        Stream.of(line.split(" ")).map(Long::valueOf).toList();
                Map<String, Long> ids = writer.awaitVoters(
                        numbers.getFirst().intValue(), numbers.stream().skip(1).toArray(Long[]::new));
                System.out.println(ids.entrySet().stream()
                        .map(Object::toString)
                        .collect(Collectors.joining(" ", RESULT + " ", "")));
            }
        }
    }
}
