package io.althing.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@AlthingTest(members = 3)
@Timeout(120)
@Tag("extended")
class RollingRestartTest {
    @Test
    void noCallFailsWhileInstancesAreReplaced(TestCluster cluster) throws Exception {
        List<String> lines = Output.of(RollingRestart::main, cluster.endpoints());
        assertThat(lines).hasSize(4);
        assertThat(lines.getLast()).matches("none of [1-9][0-9]* calls has failed");
    }
}
