package io.althing.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.journal.disk.LocalDisk;
import io.althing.node.MemberStartException;
import io.althing.server.AlthingServer;
import io.althing.server.TestPorts;
import io.althing.server.config.ServerConfig;
import io.althing.server.config.UsageException;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A member with an empty directory requests its identity from the others before it starts. A busy
/// member responds late.
class SlowPeerTest {
    private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    @TempDir
    Path root;

    /// A proxy for a member's peer port that can delay new connections.
    private record SlowProxy(ServerSocket outside, int inside, AtomicLong delayNanos) implements AutoCloseable {
        static SlowProxy to(int port) throws IOException {
            SlowProxy proxy =
                    new SlowProxy(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()), port, new AtomicLong());
            Thread.ofVirtual().start(proxy::accept);
            return proxy;
        }

        private void accept() {
            try {
                while (true) {
                    Socket from = outside.accept();
                    Thread.ofVirtual().start(() -> connect(from));
                }
            } catch (IOException _) {
                // The test is over.
            }
        }

        private void connect(Socket from) {
            LockSupport.parkNanos(delayNanos.get());
            try (from;
                    Socket to = new Socket(InetAddress.getLoopbackAddress(), inside)) {
                Thread back = Thread.ofVirtual().start(() -> copy(to, from));
                copy(from, to);
                back.join();
            } catch (IOException | InterruptedException _) {
                // One side has disconnected.
            }
        }

        private static void copy(Socket from, Socket to) {
            try {
                from.getInputStream().transferTo(to.getOutputStream());
                to.shutdownOutput();
            } catch (IOException _) {
                // One side has disconnected.
            }
        }

        @Override
        public void close() throws IOException {
            outside.close();
        }
    }

    private AlthingServer start(String name, int peerPort, String advertised, String cluster)
            throws UsageException, MemberStartException {
        return AlthingServer.start(
                ServerConfig.of(List.of(
                        "--name=" + name,
                        "--data-dir=" + root.resolve(name),
                        "--listen-client-urls=http://127.0.0.1:0",
                        "--listen-peer-urls=http://127.0.0.1:" + peerPort,
                        "--initial-advertise-peer-urls=" + advertised,
                        "--initial-cluster=" + cluster)),
                (reason, cause) -> {
                    throw new AssertionError(reason, cause);
                });
    }

    @Test
    void anEmptyDirectoryIsRefusedByASlowMember() throws Exception {
        int busyPort = TestPorts.take();
        int lostPort = TestPorts.take();
        try (SlowProxy proxy = SlowProxy.to(busyPort)) {
            String busyUrl = "http://127.0.0.1:" + proxy.outside.getLocalPort();
            String lostUrl = "http://127.0.0.1:" + lostPort;
            String cluster = "busy=" + busyUrl + ",lost=" + lostUrl;
            try (AlthingServer busy = start("busy", busyPort, busyUrl, cluster)) {
                try (AlthingServer _ = start("lost", lostPort, lostUrl, cluster)) {
                    CountDownLatch written = new CountDownLatch(1);
                    Bytes key = Bytes.utf8("k");
                    busy.member()
                            .write(new Command.Put(key, key, 0, false, false, false), outcome -> written.countDown());
                    written.await();
                }
                new LocalDisk().deleteTree(root.resolve("lost"));
                proxy.delayNanos.set(LATE_NANOS);
                assertThatThrownBy(() -> start("lost", lostPort, lostUrl, cluster))
                        .isInstanceOf(MemberStartException.class)
                        .hasMessageContaining("has started before");
            }
        }
    }

    @Test
    @Timeout(50)
    void aSilentMemberDoesNotDelayTheResponseOfAnother() throws Exception {
        int port = TestPorts.take();
        String url = "http://127.0.0.1:" + port;
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                AlthingServer _ = start("busy", port, url, "busy=" + url)) {
            ServerConfig config = ServerConfig.of(List.of(
                    "--name=new",
                    "--initial-advertise-peer-urls=http://127.0.0.1:1",
                    "--initial-cluster=a=http://127.0.0.1:" + silent.getLocalPort() + ",busy=" + url
                            + ",new=http://127.0.0.1:1"));
            try (InitialPeers initialPeers = InitialPeers.of(config)) {
                assertThat(initialPeers.fetchClusterInfo(Duration.ofMinutes(1)).memberAt(List.of(url)))
                        .isPresent();
            }
        }
    }
}
