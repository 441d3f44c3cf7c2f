package io.althing.versions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.testkit.TestCluster;
import io.althing.testkit.process.DownloadedClient;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Old and new clients of etcd, ZooKeeper, Consul and Redis each run a short program: the rows of
/// docs/understand/client-versions.md. Each client is downloaded into a folder of its own, so this runs
/// only with `-Dalthing.effort=2`. `-Dclients.only=REGEX` selects rows by their program.
@Tag("extended")
class ClientVersionsTest {
    private static final AtomicInteger NAMES = new AtomicInteger();

    private static TestCluster cluster;

    @TempDir
    Path folder;

    @BeforeAll
    static void start() {
        DownloadedClient.assumeAllowed();
        cluster = TestCluster.inJvm(1)
                .withProtocols("etcd", "zookeeper", "consul", "redis")
                .startAll();
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    /// @param program its name begins with the protocol. It gets a port and a name for its data
    @ParameterizedTest
    @CsvSource(textBlock = """
            etcd-java.txt,      io.etcd:jetcd-core:0.5.11
            etcd-java.txt,      io.etcd:jetcd-core:0.8.7
            etcd-grpc.py,       etcd3==0.12.0 protobuf==3.20.3
            etcd-gateway.py,    etcd3gw==2.8.0
            etcd.go,            go.etcd.io/etcd/client/v3 v3.5.9
            etcd.go,            go.etcd.io/etcd/client/v3 v3.6.16
            etcd.js,            etcd3@1.0.2
            etcd.js,            etcd3@1.1.2
            zookeeper-java.txt, org.apache.zookeeper:zookeeper:3.4.14
            zookeeper-java.txt, org.apache.zookeeper:zookeeper:3.9.5
            zookeeper.py,       kazoo==2.6.1
            zookeeper.py,       kazoo==2.11.0
            zookeeper.go,       github.com/go-zookeeper/zk v1.0.2
            zookeeper.go,       github.com/go-zookeeper/zk v1.0.4
            zookeeper.js,       node-zookeeper-client@0.2.3
            zookeeper.js,       node-zookeeper-client@1.1.3
            consul-api.py,      python-consul==1.1.0
            consul-api.py,      py-consul==1.8.0
            consul-api.go,      github.com/hashicorp/consul/api v1.4.0
            consul-api.go,      github.com/hashicorp/consul/api v1.34.5
            consul-api.js,      consul@0.40.0
            consul-api.js,      consul@2.0.1
            redis-java.txt,     redis.clients:jedis:2.9.3
            redis-java.txt,     redis.clients:jedis:8.0.2
            redis-locks.py,     redis==3.5.3 standard-distutils==3.11.9
            redis-locks.py,     redis==8.2.1
            redis-locks.go,     github.com/go-redis/redis/v8 v8.11.5
            redis-locks.go,     github.com/redis/go-redis/v9 v9.23.0
            redis-locks.js,     ioredis@4.28.5
            redis-locks.js,     ioredis@6.2.0
            """)
    void theClientWorks(String program, String client) throws Exception {
        assumeTrue(program.matches(System.getProperty("clients.only", ".*")), "not selected");
        String file = program.endsWith(".txt") ? "Program.java" : program;
        try (var source = ClientVersionsTest.class.getResourceAsStream(program)) {
            var downloaded = new DownloadedClient(folder, file, new String(source.readAllBytes(), UTF_8), client);
            String protocol = program.split("[-.]", 2)[0];
            int port = protocol.equals("etcd") ? cluster.endpoint(0).getPort() : cluster.protocolPort(0, protocol);
            downloaded.run(Integer.toString(port), "client" + NAMES.incrementAndGet());
        }
    }
}
