package io.althing.compatibility.kubernetes;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.RunningProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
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
            return new Started(ChildProgram.of(command)
                    .input(input)
                    .separateErrors()
                    .withoutEnvironment(name -> name.startsWith("XDG_") || name.equalsIgnoreCase("https_proxy"))
                    .environment(Map.of("KUBECONFIG", kubeconfig.toString(), "HOME", home.toString()))
                    .environment(environment)
                    .start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// A program that may still run. Closing ends it.
    public record Started(RunningProgram program) implements AutoCloseable {
        /// Returns what the program has printed so far.
        public String out() {
            return program.output();
        }

        public String err() {
            return program.errors();
        }

        /// Waits for the end.
        public ProgramResult result() {
            var result = program.killAfter(Duration.ofSeconds(RUN_SECONDS_MAX));
            return new ProgramResult(result.exitCode(), result.output(), result.errors());
        }

        @Override
        public void close() {
            program.close();
        }
    }
}
