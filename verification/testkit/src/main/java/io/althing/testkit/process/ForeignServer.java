package io.althing.testkit.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;

/// A server of another project in a process of its own. Skips the calling test if it is not installed.
public final class ForeignServer implements AutoCloseable {
    private final RunningProgram program;

    private ForeignServer(RunningProgram program) {
        this.program = program;
    }

    /// Returns when the server accepts connections.
    ///
    /// @param folder its working directory and home, which gets its output
    /// @param port where the arguments let it listen, on loopback
    public static ForeignServer start(Path folder, int port, String program, String... arguments) throws IOException {
        Path output = Files.createTempFile(folder, program, ".log");
        return new ForeignServer(ChildProgram.of(ForeignPrograms.find(program), arguments)
                .in(folder)
                .environment("HOME", folder.toString())
                .logTo(output)
                .start()
                .await("accept connections", () -> accepts(port)));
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
        program.close();
    }
}
