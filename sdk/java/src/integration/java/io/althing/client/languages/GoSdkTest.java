package io.althing.client.languages;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the Go client's own tests and checks. Those that have to process gRPC a second time run
/// only at night.
class GoSdkTest {
    private static final Path MODULE = Path.of("../../sdk/go");
    private static final Duration LIMIT = Duration.ofMinutes(10);

    @Test
    @Tag("extended")
    void theClientPassesItsTestsAndRunsItsPage() throws IOException {
        runTests();
    }

    @Test
    @Tag("extended")
    void theGeneratedCodeIsCurrent() throws IOException {
        ForeignPrograms.find("go");
        ForeignPrograms.pythonWith("grpc_tools");
        ChildProgram.of("bash", "generate.sh", "--check")
                .in(MODULE)
                .limit(LIMIT)
                .run()
                .orThrow();
    }

    @Test
    @Tag("thorough")
    void theTestsHaveNoDataRace() throws IOException {
        runTests("-race");
    }

    @Test
    @Tag("thorough")
    void vetFindsNothing() throws IOException {
        go("vet", ".").run().orThrow();
        go("vet", "-C", "internal/driver", ".").run().orThrow();
    }

    private static void runTests(String... flags) throws IOException {
        ChildProgram tests = go("test", "-v", "-vet=off", "-timeout=3m").arguments(flags);
        try (TestCluster cluster = TestCluster.start(1)) {
            assertThat(tests.environment("ALTHING_ENDPOINTS", cluster.url(0))
                            .run()
                            .orThrow())
                    .contains("PASS: TestTheExamplesOfThePage");
        }
    }

    static ChildProgram go(String... arguments) {
        return ChildProgram.of(ForeignPrograms.find("go"), arguments).in(MODULE).limit(LIMIT);
    }
}
