package io.althing.compatibility.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.ecwid.consul.transport.TransportException;
import com.ecwid.consul.v1.ConsulClient;
import com.ecwid.consul.v1.ConsulRawClient;
import io.althing.testkit.RestartLoad;
import io.althing.testkit.RestartingCluster;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.HashMap;
import java.util.concurrent.CompletableFuture;
import org.apache.http.impl.client.HttpClients;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class ConsulRestartTest {
    /// A Consul client has the address of one agent, and cannot use another one while that agent
    /// restarts. So each member has a client, which is used only while its member runs.
    @Test
    void noRequestFailsWhileOtherMembersRestart() throws Exception {
        try (var members = RestartingCluster.start("consul")) {
            var clients = new HashMap<Integer, ConsulClient>();
            new RestartLoad("consul-api", number -> {
                        // The connections of a client end with its member.
                        clients.keySet().removeIf(members::isRestarting);
                        int next = number % RestartingCluster.MEMBERS;
                        int member = members.isRestarting(next) ? (next + 1) % RestartingCluster.MEMBERS : next;
                        var client = clients.computeIfAbsent(member, _ -> connect(members.cluster(), member));
                        try {
                            client.setKVValue("key", "value-" + number);
                            assertThat(client.getKVValue("key").getValue().getDecodedValue())
                                    .isEqualTo("value-" + number);
                        } catch (TransportException e) {
                            throw members.isRestarting(member) ? new OwnMemberStopped(e) : e;
                        }
                    })
                    .during(members::step)
                    .requireOnly(RestartingCluster.MEMBERS, OwnMemberStopped.class::isInstance);
        }
    }

    /// By default all clients share one connection pool, which would keep the connections of a member
    /// that has restarted.
    private static ConsulClient connect(TestCluster cluster, int member) {
        int port = cluster.protocolPort(member, "consul");
        return new ConsulClient(new ConsulRawClient("127.0.0.1", port, HttpClients.createDefault()));
    }

    @Test
    void aMemberAnswersTheRequestsInProgressBeforeItStops() throws Exception {
        try (var members = RestartingCluster.start("consul")) {
            TestCluster cluster = members.cluster();
            int leader = cluster.leader();
            int follower = (leader + 1) % cluster.size();
            var atLeader = new ConsulClient("127.0.0.1", cluster.protocolPort(leader, "consul"));
            var atFollower = new ConsulClient("127.0.0.1", cluster.protocolPort(follower, "consul"));
            atLeader.getKVValue("key");
            cluster.slow(leader, follower, Duration.ofMillis(300));
            var written = CompletableFuture.supplyAsync(() -> atFollower.setKVValue("key", "value"));
            Polling.await(
                    "the leader has the key",
                    Duration.ofSeconds(60),
                    () -> atLeader.getKVValue("key").getValue() != null);

            cluster.stop(follower);

            assertThat(written.get().getValue()).isTrue();
        }
    }

    private static final class OwnMemberStopped extends Exception {
        private static final long serialVersionUID = 1L;

        OwnMemberStopped(Throwable cause) {
            super(cause);
        }
    }
}
