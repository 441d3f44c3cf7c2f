package io.althing.testkit.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;

/// Runs a server of another project as a process. The calling test is skipped if that server is not
/// installed.
public final class ForeignServer implements AutoCloseable {
    private final RunningProgram program;

    private ForeignServer(RunningProgram program) {
        this.program = program;
    }

    /// Starts the server, and returns when it accepts connections.
    ///
    /// @param folder the server's working directory and home directory; its output is written there
    /// @param port the loopback port on which `arguments` tell the server to listen
    public static ForeignServer start(Path folder, int port, String program, String... arguments) throws IOException {
        Path output = Files.createTempFile(folder, program, ".log");
        return new ForeignServer(ChildProgram.of(ForeignPrograms.find(program), arguments)
                .in(folder)
                .environment("HOME", folder.toString())
                .logTo(output)
                .start()
                .await("accept connections", () -> accepts(port)));
    }

    /// Returns whether a port on loopback accepts connections.
    public static boolean accepts(int port) {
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
