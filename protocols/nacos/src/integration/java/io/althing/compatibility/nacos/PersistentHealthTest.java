package io.althing.compatibility.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.compatibility.HttpResults;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryView;
import io.althing.testkit.FreePorts;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class PersistentHealthTest {
    @Test
    void onlyPersistentInstancesInTheAllowedNetworksAreProbed() throws IOException {
        try (var cluster = TestCluster.inJvm(1, "--health-check-networks=127.0.0.1")
                .withProtocols("nacos")
                .startAll()) {
            String url = "http://127.0.0.1:" + cluster.protocolPort(0, "nacos")
                    + "/nacos/v1/ns/instance?serviceName=db&ephemeral=false&ip=";
            String closed = url + "127.0.0.1&port=" + FreePorts.take(1).getFirst();
            String open = url + "127.0.0.1&healthy=false&port=" + cluster.clientPort(0);
            for (String instance : List.of(url + "192.0.2.1&port=1", url + "db.invalid&port=1", closed, open)) {
                assertThat(send("POST", instance)).containsEntry("body", "ok");
            }
            Polling.await("the probes have corrected both instances", () -> isHealthy(open) && !isHealthy(closed));
            assertThat(new RegistryView(cluster.member(0).store().keys(RegistryModule.NUMBER)).checksToRun())
                    .hasSize(2);
        }
    }

    private static boolean isHealthy(String instance) {
        return Boolean.parseBoolean(HttpResults.at(send("GET", instance), "/body/healthy"));
    }

    private static Map<String, Object> send(String method, String url) {
        return HttpResults.send(method, url, "", "Accept", "*/*");
    }
}
