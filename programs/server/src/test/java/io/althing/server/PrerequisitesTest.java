package io.althing.server;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.server.config.ServerConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class PrerequisitesTest {
    @TempDir
    Path root;

    private ServerConfig config(String peers, String clients) throws Exception {
        return ServerConfig.of(List.of(
                "--data-dir=" + root,
                "--allow-plaintext",
                "--initial-advertise-peer-urls=http://127.0.0.1:1",
                "--advertise-client-urls=http://127.0.0.1:2",
                "--listen-peer-urls=http://" + peers,
                "--listen-client-urls=http://" + clients));
    }

    /// Until a new child process runs its program, it has a copy of each socket of this JVM.
    @Test
    void aCheckedPortStaysFreeWhileChildProcessesStart() throws Exception {
        int port = TestPorts.take();
        ServerConfig config = config("127.0.0.1:" + port, "127.0.0.1:0");
        Prerequisites.of(config).close();
        try (var executor = Executors.newSingleThreadExecutor()) {
            var children = executor.submit(() -> {
                for (int i = 0; i < 200; i++) {
                    new ProcessBuilder("/bin/sh", "-c", ":").start().waitFor();
                }
                return null;
            });
            while (!children.isDone()) {
                Prerequisites.of(config).close();
                try (var socket = new Socket()) {
                    socket.setReuseAddress(true);
                    socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
                }
            }
            children.get();
        }
    }

    @Test
    void aPortOfAnotherProgramIsRefused() throws Exception {
        try (var other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + other.getLocalPort();
            assertThatThrownBy(() -> Prerequisites.of(config(address, "127.0.0.1:0")))
                    .hasMessageStartingWith("cannot listen for peers on " + address);
        }
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1,127.0.0.1", "0.0.0.0,127.0.0.1", "127.0.0.1,0.0.0.0"})
    void aPortThatIsConfiguredTwiceIsRefused(String peers, String clients) throws Exception {
        String port = ":" + TestPorts.take();
        assertThatThrownBy(() -> Prerequisites.of(config(peers + port, clients + port)))
                .hasMessageStartingWith("cannot listen for clients on " + clients + port);
    }

    @Test
    void severalListenersMayLetTheSystemChooseTheirPorts() throws Exception {
        Prerequisites.of(config("127.0.0.1:0", "127.0.0.1:0")).close();
    }
}
