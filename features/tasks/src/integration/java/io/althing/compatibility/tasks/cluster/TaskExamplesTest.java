package io.althing.compatibility.tasks.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.examples.tasks.ParameterServer;
import io.althing.examples.tasks.WordCount;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.tasks.RayHead;
import io.althing.testkit.tasks.TaskProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The same class files on a cluster with an agent, and on Ray.
@Tag("extended")
class TaskExamplesTest {
    /// No session may end because the machine is busy.
    private static final String LEASE_SECONDS = "180";

    @TempDir
    Path folder;

    private Path code;

    /// The examples' jar names our runtime in its manifest, so only their classes are copied.
    @BeforeEach
    void copyClasses() throws IOException {
        code = folder.resolve("code");
        for (Class<?> type : List.of(WordCount.class, ParameterServer.class, ParameterServer.Trainer.class)) {
            String name = type.getName().replace('.', '/') + ".class";
            Files.createDirectories(code.resolve(name).getParent());
            try (var in = type.getResourceAsStream("/" + name)) {
                Files.copy(in, code.resolve(name));
            }
        }
    }

    private void assertResults(Function<String, ChildProgram> driver) throws IOException {
        assertThat(driver.apply(WordCount.class.getName()).run().orThrow().lines())
                .containsSubsequence("128000 the", "96000 log", "64000 leader");
        assertThat(driver.apply(ParameterServer.class.getName()).run().orThrow().lines())
                .contains("y = 3.00 x + 2.00");
    }

    @Test
    @Tag("thorough")
    void theyRunOnACluster() throws IOException {
        try (var cluster = TestCluster.start(1);
                var processes = new TaskProcesses(folder, JobCode.classPath(), JobCode.SHORT_RUN)) {
            String address = cluster.endpoint(0).toString();
            processes.startAgent(
                    "agent", List.of(), List.of("--server", address, "--cpus", "1", "--lease-seconds", LEASE_SECONDS));
            processes.awaitAgent("agent");

            assertResults(main ->
                    processes.driver(address, code, main).jvmOptions("-Dalthing.tasks.lease-seconds=" + LEASE_SECONDS));
        }
    }

    @Test
    void theyRunOnRay() throws IOException {
        assumeTrue(Integer.getInteger("althing.effort", 1) > 1, "runs with -Dalthing.effort=2");
        assumeTrue(RayHead.isInstalled(), "python3 cannot import ray");
        try (var head = new RayHead(folder, 4)) {
            assertResults(main -> head.driver(code, main));
        }
    }
}
