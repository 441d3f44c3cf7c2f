package io.althing.compatibility.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigName;
import io.althing.testkit.MemberProcesses;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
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
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
            ports.add(NacosCluster.portWithNext());
        }
        String addresses = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        try (var cluster = new MemberProcesses(
                folder,
                MEMBERS,
                i -> List.of(
                        "--protocols=nacos",
                        "--nacos-listen-urls=tcp://127.0.0.1:" + ports.get(i),
                        "--nacos-grpc-listen-urls=tcp://127.0.0.1:"
                                + (ports.get(i) + NacosCluster.GRPC_PORT_OFFSET)))) {
            int leader = cluster.leader();
            ClientVersion.NACOS_3.run(CrashProgram.class, addresses, () -> cluster.kill(leader));
            var endpoints =
                    IntStream.range(0, MEMBERS).mapToObj(cluster::endpoint).toList();
            try (Althing althing = Althing.connect(endpoints, AlthingOptions.defaults())) {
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
