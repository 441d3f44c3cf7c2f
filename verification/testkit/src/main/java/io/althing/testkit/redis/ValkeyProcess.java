package io.althing.testkit.redis;

import io.althing.testkit.FreePorts;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.RunningProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A real Valkey or Redis server on a free loopback port. Closing this object kills the server.
public record ValkeyProcess(Process process, int port) implements AutoCloseable {
    /// Starts the server with snapshots turned off, and waits until it responds.
    ///
    /// @param program the path of `valkey-server` or `redis-server`
    /// @param folder the folder for the server's files; it is created if it is missing
    public static ValkeyProcess start(Path program, Path folder, String... options) throws IOException {
        int port = FreePorts.take(1).getFirst();
        RunningProgram server = ChildProgram.of(
                        program, "--bind", "127.0.0.1", "--port", Integer.toString(port), "--save", "")
                .arguments(options)
                .in(Files.createDirectories(folder))
                .logTo(folder.resolve("server.log"))
                .start()
                .await("respond", () -> responds(port));
        return new ValkeyProcess(server.process(), port);
    }

    private static boolean responds(int port) {
        try (var client = new RespClient(port)) {
            return client.run("PING").equals("+PONG");
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public void close() {
        ChildProgram.kill(process);
    }
}
