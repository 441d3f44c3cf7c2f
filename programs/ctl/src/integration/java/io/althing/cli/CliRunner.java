package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.terminal.Terminal;
import io.althing.server.ServeFlags;
import io.althing.server.ctl.FileCommands;
import io.althing.testkit.TestCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// A user at a terminal: runs commands and captures their output.
public final class CliRunner {
    /// The result of a command.
    public record Ran(int code, String out, String err) {
        List<String> lines() {
            return out.lines().toList();
        }
    }

    private final Map<String, String> environment = new HashMap<>();
    private final List<String> questions = new ArrayList<>();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private byte[] in = {};
    private String typed;
    private Runnable beforeAnswer = () -> {};
    private boolean isWatching;
    private List<String> login = List.of();

    public static CliRunner of(TestCluster cluster) {
        String endpoints = cluster.endpoints().stream().map(URI::toString).collect(Collectors.joining(","));
        return new CliRunner()
                .with("ALTHING_ENDPOINTS", endpoints)
                .with(
                        "XDG_STATE_HOME",
                        Path.of("target", "state").toAbsolutePath().toString());
    }

    public CliRunner with(String variable, String value) {
        environment.put(variable, value);
        return this;
    }

    /// Logs in with each command. The password comes from the environment.
    public CliRunner as(String user) {
        login = List.of("--user", user);
        return this;
    }

    /// Sets the standard input.
    CliRunner piping(byte[] bytes) {
        in = bytes;
        return this;
    }

    /// Sets the reply to every question. Without it there is no terminal.
    CliRunner typing(String answer) {
        typed = answer;
        return this;
    }

    /// Makes standard error a terminal.
    CliRunner watching() {
        isWatching = true;
        return this;
    }

    /// Runs an action between each question and its answer.
    CliRunner whileAsked(Runnable action) {
        beforeAnswer = action;
        return this;
    }

    List<String> questions() {
        return questions;
    }

    public Ran run(String... arguments) {
        out.reset();
        err.reset();
        int code = cli().run(all(arguments));
        // Members put the name before their errors, and ctl before all.
        assertThat(err()).doesNotContainPattern("althing: .*althing: ");
        return new Ran(code, out.toString(StandardCharsets.UTF_8), err());
    }

    Cli cli() {
        Terminal.Input input = new Terminal.Input() {
            @Override
            public String ask(String question) {
                questions.add(question);
                beforeAnswer.run();
                return typed;
            }

            @Override
            public String askPassword(String question) {
                questions.add(question);
                return typed;
            }

            @Override
            public boolean isInteractive() {
                return isWatching;
            }
        };
        PrintStream seen = new PrintStream(out, true, StandardCharsets.UTF_8);
        PrintStream told = new PrintStream(err, true, StandardCharsets.UTF_8);
        Terminal terminal = new Terminal(new ByteArrayInputStream(in), seen, told, environment, input);
        return new Cli(terminal, FileCommands.commands(ServeFlags::new, terminal));
    }

    private List<String> all(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(login);
        return all;
    }

    byte[] bytes() {
        return out.toByteArray();
    }

    /// Can be read while a command runs.
    String err() {
        return err.toString(StandardCharsets.UTF_8);
    }

    String out() {
        return out.toString(StandardCharsets.UTF_8);
    }
}
