package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StandbyCommandsTest {
    @Test
    void aStandbyWithAWrongSourceSaysWhyItHasNoData(@TempDir Path folder) throws IOException {
        // This name makes the problem longer than a cell of a table.
        Path empty = Files.createDirectory(folder.resolve("long".repeat(30)));
        try (TestCluster standby = TestCluster.inJvm(1, "--standby-of=" + empty)) {
            // The member never becomes ready, so the test must not wait for that.
            standby.restart(0);

            Polling.await(
                    "the status names the problem",
                    Duration.ofSeconds(90),
                    () -> CliRunner.of(standby).run("standby", "status").out().contains("has no backup"));
            assertThat(CliRunner.of(standby).run("standby", "promote", "--yes").err())
                    .contains("has no data yet");
            assertThat(CliRunner.of(standby).run("doctor", "--timeout=2").err())
                    .contains("has no data yet", "has no backup");
        }
    }
}
