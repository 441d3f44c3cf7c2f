package io.althing.agent.node.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.agent.node.runtime.CommandProcesses;
import io.althing.agent.node.runtime.RunningContainer;
import io.althing.feature.kubernetes.logs.SessionRequest;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Runs the command of `kubectl exec`.
final class CommandSession implements PodSession.Handler {
    private static final int STDIN = 0;
    private static final int STDOUT = 1;
    private static final int STDERR = 2;
    private static final int STATUS = 3;
    private static final int RESIZE = 4;
    private static final int CLOSE = 255;
    private static final int TERMINAL_SEARCHES_MAX = 40;
    private static final Duration SEARCH_PAUSE = Duration.ofMillis(50);

    private final SessionRequest request;
    private final RunningContainer container;
    private final boolean hasTerminal;
    private volatile @Nullable Process process;

    CommandSession(SessionRequest request, RunningContainer container) {
        this.request = request;
        this.container = container;
        this.hasTerminal = request.streams().contains("tty");
    }

    @Override
    public void start(PodSession session) throws IOException {
        // Clients take an empty first message as the sign that the session has begun.
        session.send(STDOUT, new byte[0]);
        Process started;
        try {
            started = container.open(request.command(), hasTerminal);
        } catch (IOException | IllegalArgumentException e) {
            finish(session, failure("InternalError", String.valueOf(e.getMessage())));
            return;
        }
        process = started;
        if (!request.streams().contains("stdin") && !hasTerminal) {
            started.getOutputStream().close();
        }
        Thread errors = Thread.ofPlatform()
                .name("session")
                .daemon()
                .start(() -> copy(session, started.getErrorStream(), hasTerminal ? STDOUT : STDERR));
        Thread.ofPlatform().name("session").daemon().start(() -> {
            copy(session, started.getInputStream(), STDOUT);
            try {
                errors.join();
                finish(session, statusOf(started.waitFor()));
            } catch (InterruptedException _) {
                session.end();
            }
        });
    }

    private void copy(PodSession session, InputStream in, int channel) {
        boolean isWanted = request.streams().contains(channel == STDOUT ? "stdout" : "stderr");
        session.copy(in, chunk -> {
            if (isWanted) {
                session.send(channel, chunk);
            }
        });
    }

    private static ObjectNode failure(String reason, String message) {
        return ObjectJson.object()
                .put("status", "Failure")
                .put("reason", reason)
                .put("message", message);
    }

    private static ObjectNode statusOf(int code) {
        if (code == 0) {
            return ObjectJson.object().put("status", "Success");
        }
        ObjectNode status = failure("NonZeroExitCode", "command terminated with non-zero exit code: exit code " + code);
        status.putObject("details")
                .putArray("causes")
                .addObject()
                .put("reason", "ExitCode")
                .put("message", Integer.toString(code));
        return status;
    }

    private void finish(PodSession session, ObjectNode status) {
        status.putObject("metadata");
        if (!request.subprotocol().equals(SessionRequest.FIRST_CHANNELS)) {
            session.send(STATUS, ObjectJson.bytes(status));
        } else if (status.has("message")) {
            session.send(STATUS, status.path("message").asText().getBytes(StandardCharsets.UTF_8));
        }
        session.end();
    }

    @Override
    public void receive(byte[] message) {
        if (!(process instanceof Process running)) {
            return;
        }
        int channel = Byte.toUnsignedInt(message[0]);
        try {
            if (channel == STDIN) {
                running.getOutputStream().write(message, 1, message.length - 1);
                running.getOutputStream().flush();
            } else if (channel == CLOSE && message.length == 2 && message[1] == STDIN) {
                running.getOutputStream().close();
            } else if (channel == RESIZE && hasTerminal) {
                resize(running, ObjectJson.parse(Arrays.copyOfRange(message, 1, message.length)));
            }
        } catch (IOException | ApiStatusException | InterruptedException _) {
            // The command reads no more input, or the size is not valid. Its output is still wanted.
        }
    }

    /// Sets the size of the terminal. The first size arrives before `script` has opened the
    /// terminal.
    private static void resize(Process script, JsonNode size) throws IOException, InterruptedException {
        for (int i = 0; i < TERMINAL_SEARCHES_MAX && script.isAlive(); i++) {
            for (ProcessHandle child : script.descendants().toList()) {
                String terminal = inputOf(child);
                if (terminal.matches("/dev/pts/\\d+")) {
                    Process stty = new ProcessBuilder(
                                    "stty",
                                    "-F",
                                    terminal,
                                    "cols",
                                    Integer.toString(size.path("Width").asInt()),
                                    "rows",
                                    Integer.toString(size.path("Height").asInt()))
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start();
                    stty.waitFor(SEARCH_PAUSE.multipliedBy(TERMINAL_SEARCHES_MAX));
                    stty.destroyForcibly();
                    return;
                }
            }
            script.waitFor(SEARCH_PAUSE);
        }
    }

    private static String inputOf(ProcessHandle child) {
        try {
            return Files.readSymbolicLink(Path.of("/proc", Long.toString(child.pid()), "fd", "0"))
                    .toString();
        } catch (IOException _) {
            // The child has ended.
            return "";
        }
    }

    @Override
    public void close() {
        if (process instanceof Process running) {
            CommandProcesses.kill(running);
        }
    }
}
