package io.althing.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs scripts in place of the server, which misbehave as a stuck member would.
@Timeout(300)
class BoundedWaitsTest {
    @TempDir
    Path folder;

    /// Starts a member that runs a script, and returns when the script has logged the word `ready`.
    private EmbeddedCluster start(String script, int timeoutSeconds) throws IOException {
        Path launcher = Files.writeString(folder.resolve("launcher"), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
        var layout = new MemberLayout(ClusterSettings.defaults().flags("--protocols=redis"));
        var runner = new ProcessRunner(layout, List.of(), launcher);
        runner.start(0);
        var cluster = new EmbeddedCluster(layout, runner, timeoutSeconds);
        Polling.await("the script is ready", () -> cluster.log(0).contains("ready"));
        return cluster;
    }

    /// The first process of a container loses each signal that comes before it has a handler.
    @Test
    void aMemberThatHasMissedTheFirstSignalIsStopped() throws IOException {
        String script = "trap 'trap \"exit 7\" TERM' TERM; echo ready; while :; do sleep 0.1; done";
        try (var cluster = start(script, 180)) {
            assertThat(cluster.stop(0)).isEqualTo(7);
        }
    }

    @Test
    void aCallThatNeverReturnsFailsWithItsName() {
        var never = new Semaphore(0);
        try {
            assertThatThrownBy(() -> TimeLimit.call("pause member 0", 1, () -> {
                        never.acquireUninterruptibly();
                        return true;
                    }))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContainingAll("cannot pause member 0 within 1 s", "the engine responds");
        } finally {
            never.release();
        }
    }

    @Test
    @Tag("thorough")
    void aStuckMemberFailsEachWaitWithItsReasonAndItsLog() throws IOException {
        try (var cluster = start("trap '' TERM QUIT; echo ready; exec sleep 600", 10)) {
            assertThatThrownBy(() -> cluster.awaitServing(0))
                    .hasMessageContainingAll("after 10 s, member 0 does not serve", "refused", "member 0\nready");
            assertThatThrownBy(cluster::leader).hasMessageContaining("after 10 s, the cluster has elected no leader");
            assertThatThrownBy(() -> cluster.stop(0)).hasMessageContaining("has not stopped within 10 s");
            assertThat(cluster.isRunning(0)).isFalse();
        }
    }
}
