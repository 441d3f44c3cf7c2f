package io.althing.compatibility.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.client.discovery.ServiceInstance;
import io.althing.compatibility.CallSequences.Step;
import io.althing.compatibility.HttpResults;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class NacosDrainTest {
    @Test
    void theOnlyMemberDoesNotAskItsClientsToMoveWhenItStops() throws Exception {
        try (var cluster = TestCluster.inJvm(1).withProtocols("nacos").startAll()) {
            int port = cluster.protocolPort(0, "nacos");
            try (var client = new NacosWireClient("", port, port + NacosSetup.GRPC_PORT_OFFSET)) {
                cluster.stop(0);

                var pushed = new Step("pushed", true, "PUSHED", "", "");
                Polling.await(
                        "the connection has ended",
                        () -> !HttpResults.at(client.run(pushed), "/body/end").isEmpty());
                assertThat(HttpResults.at(client.run(pushed), "/body/reset")).isEmpty();
            }
        }
    }

    @Test
    void aDrainHoldsWhenTheClientRegistersAgain() throws Exception {
        try (var cluster = TestCluster.inJvm(1).withProtocols("nacos").startAll();
                Althing operator = cluster.connect()) {
            Supplier<List<ServiceInstance>> instances = () ->
                    operator.serviceAdmin().report(DrainProgram.SERVICE).await().instances();
            Runnable drain = () -> operator.serviceAdmin()
                    .drain(instances.get().getFirst(), Duration.ZERO)
                    .await();
            Runnable awaitRemoval = () -> Polling.await(
                    "the instance ends with its connection",
                    Duration.ofSeconds(60),
                    () -> instances.get().isEmpty());
            var events = List.of(drain, awaitRemoval).iterator();

            ClientVersion.NACOS_3.run(
                    DrainProgram.class,
                    NacosSetup.addresses(cluster),
                    () -> events.next().run());
        }
    }
}
