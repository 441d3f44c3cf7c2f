package io.althing.compatibility.kubernetes;

import io.althing.testkit.process.ForeignPrograms;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Runs the real `kubectl`, or another program that reads `KUBECONFIG`. It skips the test if the
/// program is not installed. Immutable.
public record Kubectl(
        String program, Path kubeconfig, List<String> options, Map<String, String> environment, String input) {
    private static final long RUN_SECONDS_MAX = 120;

    public Kubectl(Path kubeconfig) {
        this("kubectl", kubeconfig, List.of(), Map.of(), "");
    }

    /// Returns the same for a program such as `helm`.
    public Kubectl program(String name) {
        return new Kubectl(name, kubeconfig, options, environment, input);
    }

    public Kubectl in(String namespace) {
        return with("--namespace=" + namespace);
    }

    public Kubectl with(String option) {
        return new Kubectl(
                program,
                kubeconfig,
                Stream.concat(options.stream(), Stream.of(option)).toList(),
                environment,
                input);
    }

    public Kubectl variable(String name, String value) {
        var more = new TreeMap<>(environment);
        more.put(name, value);
        return new Kubectl(program, kubeconfig, options, more, input);
    }

    /// Sets the standard input, which `-f -` reads.
    public Kubectl input(String text) {
        return new Kubectl(program, kubeconfig, options, environment, text);
    }

    /// Returns the output of a command that must succeed.
    ///
    /// @param words arguments that are separated by spaces
    /// @param more arguments that may contain spaces
    public String ok(String words, String... more) {
        return run(words, more).ok();
    }

    public ProgramResult run(String words, String... more) {
        return start(words, more).result();
    }

    /// Starts a command such as a watch.
    public Started start(String words, String... more) {
        List<String> command =
                new ArrayList<>(List.of(ForeignPrograms.find(program).toString()));
        command.addAll(options);
        command.addAll(List.of(words.split(" ")));
        command.addAll(List.of(more));
        try {
            Path home = Objects.requireNonNull(kubeconfig.getParent());
            Path folder = Files.createTempDirectory(home, "run");
            var builder = new ProcessBuilder(command)
                    .redirectInput(
                            Files.writeString(folder.resolve("in"), input).toFile())
                    .redirectOutput(folder.resolve("out").toFile())
                    .redirectError(folder.resolve("err").toFile());
            builder.environment()
                    .keySet()
                    .removeIf(name -> name.startsWith("XDG_") || name.equalsIgnoreCase("https_proxy"));
            builder.environment().putAll(Map.of("KUBECONFIG", kubeconfig.toString(), "HOME", home.toString()));
            builder.environment().putAll(environment);
            return new Started(builder.start(), folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// A program that may still run. Closing ends it.
    public record Started(Process process, Path folder) implements AutoCloseable {
        /// Returns what the program has printed so far.
        public String out() {
            return read("out");
        }

        public String err() {
            return read("err");
        }

        /// Waits for the end.
        public ProgramResult result() {
            process.onExit()
                    .completeOnTimeout(process, RUN_SECONDS_MAX, TimeUnit.SECONDS)
                    .join();
            close();
            return new ProgramResult(process.exitValue(), out(), err());
        }

        private String read(String name) {
            try {
                return Files.readString(folder.resolve(name));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close() {
            process.destroyForcibly().onExit().join();
        }
    }
}
