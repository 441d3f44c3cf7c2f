package io.althing.compatibility.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.process.DownloadedClient;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Further versions of the clients for Python, Go and Node.js, with three members. Each is
/// downloaded, so this runs only with `-Dalthing.effort=2`.
class RocketMqVersionsTest {
    private static RocketMqCluster cluster;

    @TempDir
    Path folder;

    @BeforeAll
    static void start() throws Exception {
        DownloadedClient.assumeAllowed();
        cluster = new RocketMqCluster();
    }

    @AfterAll
    static void stop() throws Exception {
        if (cluster != null) {
            cluster.close();
        }
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            resources/classic-orders.py, rocketmq==0.3.15
            resources/classic-orders.js, ali-ons@3.5.0
            go/main.go,                  github.com/apache/rocketmq-client-go/v2 v2.1.1
            resources/simple-orders.py,  rocketmq-python-client==5.0.6
            resources/simple-orders.go,  github.com/apache/rocketmq-clients/golang/v5 v5.1.3
            """)
    void theClientSendsAndConsumesByTag(String program, String version) throws Exception {
        Path file = Path.of("../../protocols/rocketmq/src/integration", program);
        // In a folder of its own, the classic client for Python needs no other name.
        String source = Files.readString(file).replaceAll("(?m)^.*rocketmq_classic.*$", "");
        var client = new DownloadedClient(folder, file.getFileName().toString(), source, version);
        String topic = version.replaceAll("\\W", "-");
        cluster.createTopic(topic, "ANY");

        String output = client.run(program.contains("simple") ? cluster.endpoints() : cluster.nameServers(), topic);

        assertThat(output.lines())
                .filteredOn(line -> line.startsWith("order-"))
                .as(output)
                .containsExactlyInAnyOrder("order-0", "order-2", "order-4", "order-6");
    }
}
