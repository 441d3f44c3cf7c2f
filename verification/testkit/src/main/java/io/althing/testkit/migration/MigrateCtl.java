package io.althing.testkit.migration;

import io.althing.cli.Cli;
import io.althing.cli.terminal.Terminal;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Runs commands of `ctl migrate` against a cluster, on threads of this JVM.
public final class MigrateCtl implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final Map<String, String> environment;
    private final List<Running> started = new ArrayList<>();

    /// A command that has been started.
    public static final class Running {
        private final ByteArrayOutputStream output = new ByteArrayOutputStream();
        private final AtomicInteger exitCode = new AtomicInteger(-1);
        private final Thread thread;

        private Running(String words, Map<String, String> environment) {
            var out = new PrintStream(output, true, StandardCharsets.UTF_8);
            var cli = new Cli(new Terminal(InputStream.nullInputStream(), out, out, environment, new NoUser()));
            this.thread = Thread.ofPlatform()
                    .daemon()
                    .start(() -> exitCode.set(cli.run(List.of(("migrate " + words).split(" ", -1)))));
        }

        public String output() {
            return output.toString(StandardCharsets.UTF_8);
        }

        /// Waits until the command has printed a text.
        public Running awaitOutput(String text) {
            Polling.isTrueWithin(LIMIT, () -> output().contains(text) || !thread.isAlive());
            if (!output().contains(text)) {
                throw new AssertionError("ctl has not printed \"" + text + "\": " + output());
            }
            return this;
        }

        /// Waits until the command has ended with an exit code, and returns its output.
        public String awaitExit(int expected) {
            Polling.isTrueWithin(LIMIT, () -> !thread.isAlive());
            if (exitCode.get() != expected) {
                throw new AssertionError("ctl has the exit code " + exitCode.get() + ": " + output());
            }
            return output();
        }

        /// Stops a follower as a kill would: it cleans nothing up on either side.
        public void kill() {
            Polling.await("the command stops", LIMIT, () -> {
                thread.interrupt();
                return !thread.isAlive();
            });
        }
    }

    private static final class NoUser implements Terminal.Input {
        @Override
        public @Nullable String ask(String question) {
            return null;
        }

        @Override
        public @Nullable String askPassword(String question) {
            return null;
        }

        @Override
        public boolean isInteractive() {
            return false;
        }
    }

    public MigrateCtl(TestCluster cluster, String sourcePassword) {
        this.environment = Map.ofEntries(
                Map.entry(
                        "XDG_STATE_HOME",
                        Path.of("target", "state").toAbsolutePath().toString()),
                Map.entry("ALTHING_ENDPOINTS", String.join(",", cluster.urls())),
                Map.entry("ALTHING_FROM_PASSWORD", sourcePassword));
    }

    /// Starts `ctl migrate` with these words, which are separated by spaces.
    public Running start(String words) {
        var command = new Running(words, environment);
        started.add(command);
        return command;
    }

    /// Runs a command that must end with an exit code, and returns its output.
    public String run(int exitCode, String words) {
        return start(words).awaitExit(exitCode);
    }

    @Override
    public void close() {
        started.forEach(Running::kill);
    }
}
