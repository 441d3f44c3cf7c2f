package io.althing.acceptance.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Member processes with `--members-file`, which are only started and stopped, as under systemd.
@Tag("thorough")
@Timeout(900)
class MembersFileTest {
    @TempDir
    Path folder;

    private TestCluster cluster;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aClusterThatWasCreatedWithoutTheFileHealsAndScales() throws IOException {
        List<String> flags = new ArrayList<>();
        cluster = TestCluster.ofProcesses(folder, 5).withFlags(_ -> flags);
        flags.add("--initial-cluster=m0=" + url(0) + ",m1=" + url(1) + ",m2=" + url(2));
        scaleTo(3);
        try (var writer = new ClusterWriter(cluster.urls().subList(0, 3), AlthingOptions.defaults())) {
            Map<String, Long> founders = writer.awaitVoters(3);
            flags.set(0, "--members-file=" + folder.resolve("members"));
            IntStream.range(0, 3).forEach(cluster::kill);

            // Two empty members neither outvote the last copy nor let it admit them.
            Path detached = Files.move(cluster.directory(1), folder.resolve("detached"));
            FileTrees.delete(cluster.directory(2));
            scaleTo(3);
            awaitLog(1, "needs a majority of the old members");
            awaitLog(2, "needs a majority of the old members");
            cluster.kill(1);
            assertThat(cluster.directory(1).resolve("identity")).doesNotExist();
            FileTrees.delete(cluster.directory(1));
            Files.move(detached, cluster.directory(1));
            cluster.restart(1);
            Map<String, Long> healed = writer.awaitVoters(3, founders.get("m2"));
            assertThat(healed).containsEntry("m1", founders.get("m1"));

            scaleTo(5);
            Map<String, Long> five = writer.awaitVoters(5);
            scaleTo(3);
            assertThat(writer.awaitVoters(3)).isEqualTo(healed);
            scaleTo(5);
            writer.awaitVoters(5, five.get("m3"), five.get("m4"));
            assertThat(cluster.directory(4).resolve("quarantine-1/journal")).isNotEmptyDirectory();

            cluster.kill(0);
            Files.writeString(cluster.directory(0).resolve("damaged"), "a flipped bit");
            cluster.restart(0);
            long removed = writer.awaitVoters(5, five.get("m0")).get("m4");

            try (Althing operator = cluster.connect()) {
                operator.membership().remove(removed).await();
            }
            assertThat(ChildProgram.awaitExit(cluster.process(4)))
                    .as("an exit code after which systemd restarts")
                    .isEqualTo(70);
            cluster.restart(4);
            writer.awaitVoters(5, removed);
        }
        cluster.awaitEqualStates();
    }

    private String url(int member) {
        return "http://127.0.0.1:" + cluster.peerPort(member);
    }

    private void scaleTo(int size) throws IOException {
        Files.write(
                folder.resolve("members"),
                IntStream.range(0, size).mapToObj(this::url).toList());
        IntStream.range(size, cluster.size()).filter(cluster::isRunning).forEach(cluster::stop);
        IntStream.range(0, size).forEach(cluster::restart);
    }

    private void awaitLog(int member, String text) {
        Polling.await(
                text,
                ClusterWriter.LIMIT,
                () -> contentOf(cluster.log(member).toFile()).contains(text));
    }
}
