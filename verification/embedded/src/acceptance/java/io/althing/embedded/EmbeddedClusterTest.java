package io.althing.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.server.config.ProtocolFlags;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@ExtendWith(CheckoutServer.class)
class EmbeddedClusterTest {
    /// Starts a cluster, pauses its member, and waits to be killed.
    static final class AbandonedTests {
        private AbandonedTests() {}

        public static void main(String[] arguments) throws IOException {
            EmbeddedCluster.start(ClusterSettings.defaults().flags("--protocols=redis"))
                    .pause(0);
            System.out.println("paused");
            var _ = System.in.read();
        }
    }

    @Test
    void eachPortOfEachProtocolGetsAFreeNumber() throws IOException {
        List<String> arguments =
                new MemberLayout(ClusterSettings.defaults()).arguments(0, "127.0.0.1", _ -> "127.0.0.1", List.of());

        assertThat(ProtocolFlags.all())
                .filteredOn(flag -> flag.setting().defaultValue().matches("\\w+://127\\.0\\.0\\.1:\\d+"))
                // The tests of the server add a protocol of their own.
                .filteredOn(flag -> !flag.module().name().equals("lines"))
                .isNotEmpty()
                .allSatisfy(flag -> assertThat(arguments).anyMatch(each -> each.startsWith("--" + flag.name() + "=")));
    }

    @Test
    void aRefusedFlagFailsTheStartWithTheMembersReason() {
        assertThatThrownBy(
                        () -> EmbeddedCluster.start(ClusterSettings.defaults().flags("--heartbeat-intervall=5")))
                // The member can exit before or after it was last seen running. Neither case may wait for the timeout.
                .hasMessageFindingMatch("^(member 0 is not running|the cluster cannot serve, because only 0 of its 1)")
                .hasMessageContaining("unknown flag --heartbeat-intervall");
    }

    @Test
    void missingInitialDataIsNamed() {
        assertThatThrownBy(
                        () -> EmbeddedCluster.start(ClusterSettings.defaults().init("dev=classpath:absent")))
                .hasMessageContaining("no resource 'absent'");
    }

    @Test
    void noProcessAndNoFileOutlivesAKilledJvm(@TempDir Path temporary) throws Exception {
        Process tests = ChildProgram.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + temporary,
                        "-D" + ServerArtifact.LAUNCHER_PROPERTY + "=" + CheckoutServer.LAUNCHER,
                        "-cp",
                        System.getProperty("java.class.path"),
                        AbandonedTests.class.getName())
                .startPiped();
        try {
            assertThat(tests.inputReader().readLine()).isEqualTo("paused");
            List<ProcessHandle> children = tests.descendants().toList();
            assertThat(children)
                    .anyMatch(each -> each.info().command().orElse("").endsWith("/java"));
            assertThat(temporary).isNotEmptyDirectory();

            tests.toHandle().destroyForcibly();

            Polling.await("all processes have ended", () -> children.stream().allMatch(EmbeddedClusterTest::hasEnded));
            assertThat(temporary).isEmptyDirectory();
        } finally {
            ChildProgram.kill(tests);
        }
    }

    /// A process stays a zombie if the first process of a container does not reap its orphans.
    private static boolean hasEnded(ProcessHandle process) {
        try {
            return !process.isAlive()
                    || Files.readString(Path.of("/proc/" + process.pid() + "/stat"))
                            .contains(") Z ");
        } catch (IOException _) {
            return !process.isAlive();
        }
    }
}
