package io.althing.compatibility.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.compatibility.CallSequences.Step;
import io.althing.testkit.TestCluster;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Nacos' Java client forgets a registration if the response arrives just before the client
/// replaces its connection, which it can do right after a reconnect.
@Tag("extended")
class RepeatedRegistrationTest {
    private static final Step REGISTER = new Step("register", true, "GRPC", "InstanceRequest", """
            {"type": "registerInstance", "namespace": "public", "groupName": "DEFAULT_GROUP", "serviceName": "orders",
             "instance": {"ip": "10.0.0.1", "port": 80, "ephemeral": true}}
            """);

    @Test
    void aClientThatHasReconnectedGetsNoResponseInItsFirstTwoSeconds() throws Exception {
        try (var cluster = TestCluster.inJvm(1).withProtocols("nacos").startAll()) {
            int port = cluster.protocolPort(0, "nacos");
            try (var first = new NacosWireClient("", port, port + NacosSetup.GRPC_PORT_OFFSET)) {
                assertThat(first.run(REGISTER)).containsEntry("status", 200);

                long beganNanos = System.nanoTime();
                try (var second = new NacosWireClient("", port, port + NacosSetup.GRPC_PORT_OFFSET)) {
                    assertThat(second.run(REGISTER)).containsEntry("status", 200);
                }
                assertThat(Duration.ofNanos(System.nanoTime() - beganNanos))
                        .isGreaterThanOrEqualTo(Duration.ofSeconds(2));
            }
        }
    }
}
