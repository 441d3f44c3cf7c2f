package io.althing.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.Althing;
import io.althing.testkit.redis.RespClient;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class TestClusterTest {
    @Test
    void aProtocolKeepsItsPortWhenItsMemberRestarts() throws IOException {
        try (var cluster =
                TestCluster.inJvm(2).withPreparedData().withProtocols("redis").withoutProtocolsAt(1)) {
            int port = cluster.protocolPort(0, "redis");
            cluster.startAll().kill(0);
            cluster.startAll();

            assertThat(cluster.protocolAddresses("redis")).containsExactly("127.0.0.1:" + port);
            try (var client = new RespClient(port)) {
                assertThat(client.run("EXISTS key")).isEqualTo(":0");
            }
        }
    }

    @Test
    void aMemberWithPreparedDataCanHaveAnotherName() {
        try (var cluster =
                        TestCluster.inJvm(1, "--name=other").withPreparedData().startAll();
                Althing althing = cluster.connect()) {
            althing.kv().put("key", "value").await();
            assertThat(cluster.member(0).status().name()).isEqualTo("other");
        }
    }

    @Test
    void failureMessagesSayWhyAMemberIsNotReady() {
        try (var cluster = TestCluster.inJvm(3)) {
            cluster.restart(0);
            assertThat(cluster.logs())
                    .contains("member 0: knows no leader, has not caught up, lacks the name of a voter", "MiB of heap")
                    .doesNotContain("member 1");
        }
    }

    @Test
    void optionsForProcessesAreRefusedForMembersInTheJvm() {
        try (var cluster = TestCluster.inJvm(1)) {
            assertThatThrownBy(() -> cluster.withJvmOptions("-Xmx1g")).hasMessageContaining("TestCluster.ofProcesses");
        }
    }
}
