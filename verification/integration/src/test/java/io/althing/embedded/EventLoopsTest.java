package io.althing.embedded;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.server.FirstRequests;
import io.althing.testkit.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// The test kit gives each member two event loops for the client port, and two for the protocols.
class EventLoopsTest {
    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = TestCluster.inJvm(1, "--zookeeper-four-letter-words=*")
                .withProtocols("zookeeper")
                .startAll();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static void connectToZooKeeper() throws IOException {
        FirstRequests.ALL.stream()
                .filter(each -> each.protocol().equals("zookeeper"))
                .findFirst()
                .orElseThrow()
                .send(cluster.protocolPort(0, "zookeeper"));
    }

    /// ZooKeeper's protocol closes a connection that arrives on another loop than the first one.
    @Test
    void allConnectionsOfAProtocolThatIsNotParallelShareOneLoop() throws IOException {
        for (int i = 0; i < 4; i++) {
            connectToZooKeeper();
        }
    }

    @Test
    void theClientPortReadsZooKeepersConnectionsOnTheirOwnLoop() throws IOException {
        connectToZooKeeper();
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), cluster.clientPort(0))) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream()
                    .write("GET /commands/cons HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n"
                            .getBytes(US_ASCII));
            assertThat(new String(socket.getInputStream().readAllBytes(), US_ASCII))
                    .startsWith("HTTP/1.1 200")
                    .contains("\"connections\": [");
        }
    }
}
