package io.althing.acceptance.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs Vitess' suite for topology servers, which tests files, watches, locks and elections. The
/// client connects to a follower.
@Tag("thorough")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class VitessTest {
    @ParameterizedTest
    @CsvSource({"etcd, etcd2, /vitess", "zookeeper, zk2, /vitess", "consul, consul, vitess"})
    void theSuitePasses(String protocol, String driver, String prefix) throws IOException {
        Path go = ForeignPrograms.find("go");
        try (var cluster =
                TestCluster.inJvm(3).withProtocols("zookeeper", "consul").startAll()) {
            int follower = (cluster.leader() + 1) % 3;
            int port =
                    protocol.equals("etcd") ? cluster.clientPort(follower) : cluster.protocolPort(follower, protocol);
            // The first build takes half the time without optimisation.
            String output = ChildProgram.of(go, "test", "-v", "-count=1", "-vet=off", "-gcflags=all=-N -l", ".")
                    .arguments("-args", "-driver=" + driver, "-address=127.0.0.1:" + port, "-prefix=" + prefix)
                    .in(Path.of("src/test/go"))
                    .limit(Duration.ofMinutes(25))
                    .run()
                    .orThrow();
            assertThat(output).contains("=== checkElection", "=== checkWatch", "--- PASS: TestTopology");
        }
    }
}
