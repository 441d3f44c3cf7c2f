package io.althing.bench.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.process.ForeignPrograms;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class RedisComparisonsTest {
    @TempDir
    Path folder;

    @BeforeEach
    void needsTheServer() {
        ForeignPrograms.find("valkey-server");
    }

    @Test
    @Tag("thorough")
    void aFailoverGivesALockAndAnIdTwiceOnlyOnRedis() throws Exception {
        var observed = FailoverComparison.observe(folder, System.out::println);

        assertThat(observed.getFirst())
                .isEqualTo(new FailoverComparison.Observed(List.of("A", "B"), List.of("1", "2", "2")));
        assertThat(observed.getLast()).isEqualTo(new FailoverComparison.Observed(List.of("B"), List.of("1", "2")));
    }

    @Test
    void redlockIsMeasured() throws Exception {
        var rows = new ArrayList<String>();

        new LockComparison(folder, Duration.ZERO, Duration.ofMillis(200), rows::add).redis("Redlock", 3);

        assertThat(rows).singleElement().asString().matches("\\| Redlock( \\| [\\d,.]+){3} \\|");
    }
}
