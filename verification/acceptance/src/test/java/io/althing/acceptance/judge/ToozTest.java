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

/// Runs the suite of tooz, OpenStack's library for groups, locks and elections. The client connects
/// to a follower. The suite skips the tests of what a driver does not implement.
@Tag("thorough")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class ToozTest {
    @ParameterizedTest
    @CsvSource({"etcd, etcd3+http, 68", "zookeeper, zookeeper, 78", "redis, redis, 74"})
    void theSuitePasses(String protocol, String scheme, int passedTests) throws IOException {
        Path python = ForeignPrograms.pythonWith("tooz");
        try (var cluster =
                TestCluster.inJvm(3).withProtocols("zookeeper", "redis").startAll()) {
            int follower = (cluster.leader() + 1) % 3;
            int port =
                    protocol.equals("etcd") ? cluster.clientPort(follower) : cluster.protocolPort(follower, protocol);
            String output = ChildProgram.of(python, "-Wignore", "-m", "unittest", "-v")
                    .arguments("tooz.tests.test_coordination.TestAPI", "tooz.tests.test_partitioner.TestPartitioner")
                    .environment("TOOZ_TEST_URL", scheme + "://127.0.0.1:" + port)
                    .limit(Duration.ofMinutes(15))
                    .run()
                    .orThrow();
            assertThat(output.lines()
                            .filter(line -> line.matches("(.* \\.\\.\\. )?ok"))
                            .count())
                    .as(output)
                    .isEqualTo(passedTests);
        }
    }
}
