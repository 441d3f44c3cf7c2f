package io.althing.testkit.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/// A server of another project in a process of its own. Skips the calling test if it is not installed.
public final class ForeignServer implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofSeconds(60);

    private final Process process;

    private ForeignServer(Process process) {
        this.process = process;
    }

    /// Returns when the server accepts connections.
    ///
    /// @param folder its working directory and home, which gets its output
    /// @param port where the arguments let it listen, on loopback
    public static ForeignServer start(Path folder, int port, String program, String... arguments) throws IOException {
        Path output = Files.createTempFile(folder, program, ".log");
        var builder = new ProcessBuilder(
                        Stream.concat(Stream.of(ForeignPrograms.find(program).toString()), Stream.of(arguments))
                                .toList())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("HOME", folder.toString());
        var server = new ForeignServer(builder.start());
        if (!Polling.isTrueWithin(START_LIMIT, () -> !server.process.isAlive() || accepts(port))
                || !server.process.isAlive()) {
            server.close();
            throw new IOException(program + " has not started: " + Files.readString(output));
        }
        return server;
    }

    private static boolean accepts(int port) {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public void close() {
        ServerProgram.awaitEnd(process.destroyForcibly());
    }
}
