package io.althing.compatibility.consul;

import io.althing.testkit.TestCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/// A program `consul` for tests that start agents. It is a script that connects to this process,
/// which runs a member as long as the connection is open.
final class ConsulProgram implements AutoCloseable {
    /// The version is that of the tests. They stop an agent with SIGINT, and kill it 10 s later. A
    /// background job inherits SIGINT as ignored, and bash cannot trap such a signal, so the script
    /// then starts itself again with the default action.
    private static final String SCRIPT = """
            #!/bin/bash
            if [ "$1" = version ]; then echo '{"Version": "1.22.0"}'; exit; fi
            if [ -n "$(trap -p INT)" ]; then exec env --default-signal=INT "$0" "$@"; fi
            trap 'exit 0' INT
            exec 3<>/dev/tcp/127.0.0.1/%d || exit 1
            echo "$3" >&3
            read -r error <&3
            echo "$error" >&2
            exit 1
            """;

    private static final int STOP_SECONDS = 20;

    private final ExecutorService agents =
            Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());
    private final ServerSocket listener = new ServerSocket(0, 64, InetAddress.getLoopbackAddress());

    /// @param folder gets the script, and belongs on the `PATH` of the tests
    ConsulProgram(Path folder) throws IOException {
        Path script = folder.resolve("consul");
        Files.writeString(script, SCRIPT.formatted(listener.getLocalPort()));
        if (!script.toFile().setExecutable(true)) {
            throw new IOException(script + " cannot be made executable");
        }
        // The first member loads all classes, which takes longer than a test waits for its agent.
        try (var first = TestCluster.inJvm(1).withPreparedData().withProtocols("consul")) {
            first.restart(0);
        }
        Thread.ofPlatform().daemon().name("consul-program").start(this::accept);
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket script = listener.accept();
                agents.execute(() -> run(script));
            } catch (IOException _) {
                // The program is closed.
            }
        }
    }

    private void run(Socket script) {
        try (script;
                BufferedReader in =
                        new BufferedReader(new InputStreamReader(script.getInputStream(), StandardCharsets.UTF_8))) {
            try (ConfiguredAgent _ = new ConfiguredAgent(Path.of(in.readLine()))) {
                in.readLine();
            } catch (IOException | RuntimeException e) {
                script.getOutputStream().write((e + "\n").getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException _) {
            // The script has ended.
        }
    }

    /// Waits until the members of ended scripts have stopped and deleted their data.
    @Override
    public void close() throws IOException {
        listener.close();
        agents.shutdown();
        try {
            agents.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
