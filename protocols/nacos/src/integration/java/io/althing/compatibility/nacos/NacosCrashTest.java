package io.althing.compatibility.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigName;
import io.althing.testkit.TestCluster;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nacos' newest client while the leader is killed. [NacosFailoverTest] has all versions.
@Tag("thorough")
class NacosCrashTest {
    private static final int MEMBERS = 3;

    @Test
    void noReleaseIsLostAndNoOlderOneIsSeenWhenTheLeaderIsKilled(@TempDir Path folder) throws Exception {
        try (var cluster =
                TestCluster.ofProcesses(folder, MEMBERS).withProtocols("nacos").startAll()) {
            String addresses = NacosSetup.addresses(cluster);
            int leader = cluster.leader();
            ClientVersion.NACOS_3.run(CrashProgram.class, addresses, () -> cluster.kill(leader));
            try (Althing althing = cluster.connect()) {
                var name = ConfigName.of(CrashProgram.GROUP, CrashProgram.FILE);
                var released = althing.configAdmin().history(name, 0, 100).await().stream()
                        .map(ConfigAdmin.Release::file)
                        .map(file -> Integer.valueOf(file.text()))
                        .toList();
                assertThat(released)
                        .containsAll(IntStream.rangeClosed(1, CrashProgram.LAST)
                                .boxed()
                                .toList());
            }
        }
    }
}
