package io.althing.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.server.tls.TestAuthority;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.apache.zookeeper.ClientCnxnSocketNetty;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// ZooKeeper's own client with TLS. It declares that closing it may be interrupted.
@SuppressWarnings("try")
class ZooKeeperCertificateTest {
    @TempDir
    Path directory;

    @Test
    @Timeout(120)
    void anX509AclAllowsOnlyTheSubjectThatItNames() throws Exception {
        TestAuthority authority = TestAuthority.in(directory, "ours");
        // The client expects the name of the address in the certificate.
        String host = InetAddress.ofLiteral("127.0.0.1").getHostName();
        TestAuthority.Issued own = authority.issue("server", TestAuthority.Wanted.of("server", host));
        List<String> flags = List.of(
                "--cert-file=" + own.certificate(),
                "--key-file=" + own.key(),
                "--trusted-ca-file=" + authority.certificate(),
                "--protocols=zookeeper",
                "--zookeeper-listen-urls=tcp://127.0.0.1:0");
        try (AlthingServer server = TlsTestServer.start(directory, "https", flags);
                ZooKeeper ann = connected(server, tls(authority, "ann"));
                ZooKeeper bob = connected(server, tls(authority, "bob"));
                ZooKeeper withoutTls = connected(server, new ZKClientConfig())) {
            ann.create("/ann", new byte[] {1}, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
            assertThat(ann.getACL("/ann", null)).containsExactly(new ACL(ZooDefs.Perms.ALL, new Id("x509", "CN=ann")));
            assertThat(ann.getData("/ann", false, null)).containsExactly(1);
            for (ZooKeeper other : List.of(bob, withoutTls)) {
                assertThatThrownBy(() -> other.getData("/ann", false, null))
                        .isInstanceOf(KeeperException.NoAuthException.class);
                assertThatThrownBy(() -> other.setData("/ann", null, -1))
                        .isInstanceOf(KeeperException.NoAuthException.class);
            }
            assertCountsHandshakes(server.protocolAddresses("zookeeper").getFirst());
        }
    }

    private static void assertCountsHandshakes(InetSocketAddress address) throws Exception {
        assertThat(mntr(address)).contains("zk_outstanding_tls_handshake\t0", "zk_unsuccessful_handshake\t0");
        try (var unfinished = new Socket(address.getAddress(), address.getPort())) {
            unfinished.getOutputStream().write(22);
            while (!mntr(address).contains("zk_outstanding_tls_handshake\t1")) {
                assertThat(Thread.interrupted()).as("the test's time is over").isFalse();
            }
            unfinished.shutdownOutput();
            unfinished.getInputStream().readAllBytes();
        }
        assertThat(mntr(address)).contains("zk_outstanding_tls_handshake\t0", "zk_unsuccessful_handshake\t1");
    }

    private static List<String> mntr(InetSocketAddress address) throws Exception {
        return FourLetterWordMain.send4LetterWord(address.getHostString(), address.getPort(), "mntr")
                .lines()
                .toList();
    }

    private ZKClientConfig tls(TestAuthority authority, String name) throws Exception {
        TestAuthority.Issued issued = authority.issue(name, TestAuthority.Wanted.of(name));
        Path keyStore = Files.writeString(
                directory.resolve(name + "-store.pem"),
                Files.readString(issued.key()) + Files.readString(issued.certificate()));
        var config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
        config.setProperty(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, ClientCnxnSocketNetty.class.getName());
        config.setProperty("zookeeper.ssl.keyStore.location", keyStore.toString());
        config.setProperty(
                "zookeeper.ssl.trustStore.location", authority.certificate().toString());
        return config;
    }

    private static ZooKeeper connected(AlthingServer server, ZKClientConfig config) throws Exception {
        var connected = new CountDownLatch(1);
        Watcher watcher = event -> {
            if (event.getState() == Watcher.Event.KeeperState.SyncConnected) {
                connected.countDown();
            }
        };
        int port = server.protocolAddresses("zookeeper").getFirst().getPort();
        var client = new ZooKeeper("127.0.0.1:" + port, 40_000, watcher, config);
        connected.await();
        return client;
    }
}
