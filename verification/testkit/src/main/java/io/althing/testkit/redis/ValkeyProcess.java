package io.althing.testkit.redis;

import io.althing.testkit.FreePorts;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A real server on a free port of loopback. Closing it kills it.
public record ValkeyProcess(Process process, int port) implements AutoCloseable {
    /// Starts it without snapshots, and waits until it responds.
    ///
    /// @param program `valkey-server` or `redis-server`
    /// @param folder for its files; it is created
    public static ValkeyProcess start(Path program, Path folder, String... options) throws IOException {
        int port = FreePorts.take(1).getFirst();
        var command = new ArrayList<>(
                List.of(program.toString(), "--bind", "127.0.0.1", "--port", Integer.toString(port), "--save", ""));
        command.addAll(List.of(options));
        var server = new ValkeyProcess(
                new ProcessBuilder(command)
                        .directory(Files.createDirectories(folder).toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(folder.resolve("server.log").toFile())
                        .start(),
                port);
        if (!Polling.isTrueWithin(Duration.ofSeconds(30), server::responds)) {
            server.close();
            throw new IOException(program + " does not respond: see " + folder);
        }
        return server;
    }

    private boolean responds() {
        try (var client = new RespClient(port)) {
            return client.run("PING").equals("+PONG");
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
        ServerProgram.awaitEnd(process);
    }
}
