package io.althing.acceptance.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.Cli;
import io.althing.cli.terminal.Terminal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs the command lines that the console shows. `ctl` runs in this JVM, which saves a second each time.
final class ShownCommands {
    private static final Pattern CTL = Pattern.compile("(?:echo (\\S+) \\| )?\\./althing ctl (.*)");
    private static final Pattern CURL = Pattern.compile("curl (\\S+) -d '([^']*)'");

    private final URI member;

    /// The commands that hold a lock.
    private final List<Thread> waiting = new ArrayList<>();

    ShownCommands(URI member) {
        this.member = member;
    }

    /// Runs each line, and fails unless it succeeds. A line with `sleep` continues in the background.
    void run(String lines) throws IOException, InterruptedException {
        for (String line : lines.lines().toList()) {
            Matcher ctl = CTL.matcher(line);
            Matcher curl = CURL.matcher(line);
            if (curl.matches()) {
                post(URI.create(curl.group(1)), curl.group(2));
                continue;
            }
            assertThat(ctl.matches()).as(line).isTrue();
            if (line.contains(" -- sleep ")) {
                waiting.add(
                        Thread.ofPlatform().daemon().start(() -> code(ctl.group(2), "", new ByteArrayOutputStream())));
            } else {
                ctl(ctl.group(2), ctl.group(1) == null ? "" : ctl.group(1) + "\n");
            }
        }
    }

    /// Returns the output of a command, whose words have no spaces.
    String ctl(String words) {
        return ctl(words, "");
    }

    private String ctl(String words, String input) {
        var output = new ByteArrayOutputStream();
        int code = code(words, input, output);
        assertThat(code).as("%s: %s", words, output.toString(UTF_8)).isZero();
        return output.toString(UTF_8);
    }

    private int code(String words, String input, ByteArrayOutputStream output) {
        var user = new Terminal.Input() {
            @Override
            public String ask(String question) {
                return null;
            }

            @Override
            public String askPassword(String question) {
                return "a long password";
            }

            @Override
            public boolean isInteractive() {
                return false;
            }
        };
        var out = new PrintStream(output, true, UTF_8);
        var environment = Map.of("ALTHING_ENDPOINTS", member.toString());
        var terminal = new Terminal(new ByteArrayInputStream(input.getBytes(UTF_8)), out, out, environment, user);
        return new Cli(terminal).run(List.of(words.split(" ")));
    }

    private static void post(URI address, String body) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(address)
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(body));
        try (var http = HttpClient.newHttpClient()) {
            var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        }
    }

    /// Ends the processes that the commands have started, and so the commands.
    void stop() throws InterruptedException {
        ProcessHandle.current()
                .children()
                .filter(each -> each.info().commandLine().orElse("").endsWith("sleep 60"))
                .forEach(ProcessHandle::destroy);
        for (Thread each : waiting) {
            each.join();
        }
    }
}
