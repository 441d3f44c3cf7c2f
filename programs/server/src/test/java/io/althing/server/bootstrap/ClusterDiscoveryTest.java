package io.althing.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.Althing;
import io.althing.node.Member;
import io.althing.node.MemberStartException;
import io.althing.server.AlthingServer;
import io.althing.server.TestPorts;
import io.althing.server.config.ServerConfig;
import io.althing.server.config.UsageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Initial members that find each other in another cluster.
@Timeout(60)
class ClusterDiscoveryTest {
    @TempDir
    Path root;

    private AlthingServer start(String name, String... more) throws UsageException, MemberStartException, IOException {
        List<String> flags = new ArrayList<>(List.of(
                "--name=" + name,
                "--data-dir=" + root.resolve(name),
                "--listen-client-urls=http://127.0.0.1:0",
                "--listen-peer-urls=http://127.0.0.1:" + TestPorts.take()));
        flags.addAll(List.of(more));
        return AlthingServer.start(ServerConfig.of(flags), (reason, cause) -> {
            throw new AssertionError(reason, cause);
        });
    }

    private static Set<List<String>> peers(AlthingServer server) {
        return server.member().members().stream()
                .map(Member.MemberView::peerUrls)
                .collect(Collectors.toSet());
    }

    @Test
    void theOtherClusterDeterminesTheNumberOfFoundingMembers() throws Exception {
        try (AlthingServer other = start("other");
                ExecutorService starts = Executors.newCachedThreadPool()) {
            String endpoint =
                    "http://127.0.0.1:" + other.clientAddresses().getFirst().getPort();
            String[] flags = {"--discovery-endpoints=" + endpoint, "--discovery-token=t"};
            assertThatThrownBy(() -> start("early", flags))
                    .isInstanceOf(MemberStartException.class)
                    .hasMessageContaining("etcdctl put /_etcd/registry/t/_config/size 3");
            try (Althing althing = Althing.connect(endpoint)) {
                althing.kv().put("/_etcd/registry/t/_config/size", "2").await();
            }
            Future<AlthingServer> starting = starts.submit(() -> start("a", flags));
            try (AlthingServer b = start("b", flags);
                    AlthingServer a = starting.get()) {
                assertThat(peers(a)).hasSize(2).isEqualTo(peers(b));
                assertThatThrownBy(() -> start("late", flags))
                        .isInstanceOf(MemberStartException.class)
                        .hasMessageContaining("all 2 initial members");
            }
        }
        // A member with data does not use discovery.
        start("a", "--discovery-endpoints=http://127.0.0.1:1", "--discovery-token=t")
                .stop();
    }
}
