package io.althing.stacks.provider;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.api.mapping.StageFailures;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Starts the process of a provider, reads its handshake, and stops it.
public final class PluginProcess implements AutoCloseable {
    /// The name and value of the environment variable that tells a plugin that a host has started
    /// it. The value is not a secret.
    public static final Map.Entry<String, String> COOKIE =
            Map.entry("TF_PLUGIN_MAGIC_COOKIE", "d602bf8f470bc67ca7faa0386276bbdd4330efaf76d1a219cb4d6991ca9872b2");

    /// A shell script that kills the provider when this JVM exits, because providers do not exit on
    /// their own. The script notices that its standard input closes, which happens even after `kill
    /// -9`.
    private static final String WATCHDOG = "trap '' INT TERM HUP; read -r line; kill -9 \"$1\"; rm -rf \"$2\"";

    private static final int MAX_LINE_BYTES = 4096;

    private final String name;
    private final Path sockets;
    private final Process process;
    private final CompletableFuture<String> firstLine = new CompletableFuture<>();
    private final CompletableFuture<String> complaint = new CompletableFuture<>();

    /// The protocol version and socket that a plugin announces when it starts.
    record Handshake(int protocol, Path socket) {}

    PluginProcess(String name, Path program, Path directory) throws IOException {
        this.name = name;
        // Only this user can enter the directory, so the socket needs no TLS.
        sockets = Files.createTempDirectory("provider");
        var builder = new ProcessBuilder(program.toAbsolutePath().toString())
                .directory(directory.toAbsolutePath().toFile());
        Map<String, String> environment = builder.environment();
        environment.remove("PLUGIN_CLIENT_CERT");
        environment.putAll(Map.ofEntries(
                Map.entry(COOKIE.getKey(), COOKIE.getValue()),
                Map.entry("PLUGIN_PROTOCOL_VERSIONS", "5,6"),
                Map.entry("PLUGIN_UNIX_SOCKET_DIR", sockets.toString())));
        // Turn the provider's logs off. They are discarded anyway because they contain configuration values, and
        // the provider is faster without them.
        Stream.of("", "_PROTO", "_FRAMEWORK", "_HELPER_SCHEMA", "_MUX")
                .forEach(part -> environment.put("TF_LOG_SDK" + part, "off"));
        try {
            process = builder.start();
        } catch (IOException e) {
            removeSockets();
            throw e;
        }
        Thread.ofPlatform()
                .daemon()
                .name("provider-output")
                .start(() -> drain(process.getInputStream(), firstLine, _ -> true));
        Thread.ofPlatform()
                .daemon()
                .name("provider-log")
                .start(() -> drain(process.getErrorStream(), complaint, this::isSafeToShow));
    }

    /// Returns whether a line of the provider's error output cannot contain secrets. Before the
    /// handshake, the provider has received no values. Crash messages of the Go runtime contain
    /// none either.
    private boolean isSafeToShow(String line) {
        return (!firstLine.isDone() && !line.startsWith("{"))
                || line.startsWith("panic: runtime error:")
                || line.startsWith("fatal error:");
    }

    private static void drain(InputStream stream, CompletableFuture<String> first, Predicate<String> wanted) {
        var line = new ByteArrayOutputStream();
        try (stream) {
            for (int b = stream.read(); b >= 0; b = stream.read()) {
                if (b == '\n') {
                    String text = line.toString(UTF_8).strip();
                    if (wanted.test(text)) {
                        first.complete(text);
                    }
                    line.reset();
                } else if (line.size() < MAX_LINE_BYTES) {
                    line.write(b);
                }
            }
        } catch (IOException _) {
            // The process has exited. The calls to the provider report that.
        } finally {
            first.complete("");
        }
    }

    Handshake awaitHandshake(Duration limit) throws IOException {
        Process watchdog = new ProcessBuilder(
                        "/bin/sh",
                        "-c",
                        WATCHDOG,
                        "provider-watchdog",
                        Long.toString(process.pid()),
                        sockets.toString())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        // Stop the watchdog when the provider exits, because the provider's pid may be reused by another process.
        StageFailures.logFailure(process.onExit().thenRun(watchdog::destroyForcibly));
        String line = firstLine
                .copy()
                .completeOnTimeout("\n", limit.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        if (line.equals("\n")) {
            throw new ProviderException("the provider " + name + " did not start within " + limit.toSeconds() + " s");
        }
        String[] parts = line.split("\\|", -1);
        if (parts.length < 5
                || !parts[0].equals("1")
                || !parts[1].matches("[56]")
                || !parts[2].equals("unix")
                || !parts[4].equals("grpc")) {
            throw new ProviderException((line.isEmpty() ? ending() : Optional.<String>empty())
                    .orElse("the program of " + name
                            + " is not a provider that speaks protocol 5 or 6 on a Unix socket: it printed \"" + line
                            + '"'));
        }
        return new Handshake(Integer.parseInt(parts[1]), Path.of(parts[3]));
    }

    /// Waits up to two seconds for the process to exit, and returns an error message with its exit
    /// status. Returns empty if the process is still running.
    Optional<String> ending() {
        if (!awaitEnd(Duration.ofSeconds(2))) {
            return Optional.empty();
        }
        String cause =
                complaint.copy().completeOnTimeout("", 1, TimeUnit.SECONDS).join();
        return Optional.of("the provider " + name + " crashed with exit status " + process.exitValue()
                + (cause.isEmpty() ? "" : " (" + cause + ")"));
    }

    boolean awaitEnd(Duration limit) {
        try {
            return process.waitFor(limit);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return !process.isAlive();
        }
    }

    long pid() {
        return process.pid();
    }

    @Override
    public void close() {
        List<ProcessHandle> children = process.isAlive() ? process.descendants().toList() : List.of();
        process.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
        awaitEnd(Duration.ofSeconds(10));
        removeSockets();
    }

    private void removeSockets() {
        try (Stream<Path> files = Files.walk(sockets)) {
            files.sorted(Comparator.reverseOrder())
                    .forEach(file -> file.toFile().delete());
        } catch (IOException | UncheckedIOException _) {
            // Ignore the failure, because a leftover temporary directory does no harm.
        }
    }
}
