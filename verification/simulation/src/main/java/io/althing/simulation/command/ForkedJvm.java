package io.althing.simulation.command;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Runs seeds in a second JVM, to verify that runs are deterministic. Identity hash codes and the
/// iteration order of immutable sets and maps differ there.
public final class ForkedJvm {
    private ForkedJvm() {}

    /// Runs the seeds in a new JVM, and returns the hashes of their traces in hexadecimal.
    ///
    /// @throws IOException if the JVM cannot be started or does not print one line for each seed
    public static List<String> hashes(List<Long> seeds, Path sources) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
        // Use only the first tier of the JIT compiler. That differs from this JVM, and is faster for a few seeds.
        command.add("-XX:TieredStopAtLevel=1");
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), "io.althing.simulation.Main"));
        String list = seeds.stream().map(String::valueOf).collect(Collectors.joining(","));
        command.addAll(List.of("--hash", list, "--sources", sources.toString()));
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (var out = process.inputReader(StandardCharsets.UTF_8)) {
            List<String> lines = out.readAllLines();
            if (lines.size() != seeds.size()) {
                throw new IOException(
                        "the other JVM reported " + lines.size() + " runs instead of " + seeds.size() + ": " + lines);
            }
            return lines;
        }
    }
}
