package io.althing.compatibility.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.HostAndPort;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kiwiproject.consul.Consul;
import org.kiwiproject.consul.option.ImmutablePutOptions;
import org.kiwiproject.consul.option.ImmutableQueryOptions;

/// The client `org.kiwiproject:consul-client` with the option for another data centre.
class OtherDatacenterTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    private static Consul client(TestCluster cluster) {
        return Consul.builder()
                .withHostAndPort(HostAndPort.fromParts("127.0.0.1", cluster.protocolPort(0, "consul")))
                .build();
    }

    @Test
    void servicesAreFoundAndKeysArePassedOn() throws IOException {
        String port = "--consul-listen-urls=tcp://127.0.0.1:0";
        try (TestCluster other = TestCluster.start(1, "--datacenter=dc2", "--protocols=consul", port)) {
            Path file = folder.resolve("datacenters.yaml");
            Files.writeString(
                    file,
                    "dc2: {endpoints: [\"" + other.endpoint(0) + "\"], consul-url: \"http://127.0.0.1:"
                            + other.protocolPort(0, "consul") + "\"}\n");
            try (TestCluster cluster =
                    TestCluster.start(1, "--follow-datacenters=" + file, "--protocols=consul", port)) {
                Consul there = client(other);
                Consul here = client(cluster);
                there.agentClient().register(8080, List.of(), "geo", "geo-1", List.of(), Map.of());
                var dc2 = ImmutableQueryOptions.builder().datacenter("dc2").build();
                Polling.await(
                        "the service of the other data centre is found",
                        LIMIT,
                        () -> here.catalogClient().getDatacenters().equals(List.of("dc1", "dc2"))
                                && !here.healthClient()
                                        .getHealthyServiceInstances("geo", dc2)
                                        .getResponse()
                                        .isEmpty());

                assertThat(here.keyValueClient()
                                .putValue(
                                        "color",
                                        "blue",
                                        0,
                                        ImmutablePutOptions.builder().dc("dc2").build()))
                        .isTrue();
                assertThat(there.keyValueClient().getValueAsString("color")).hasValue("blue");
                assertThat(here.keyValueClient().getValueAsString("color")).isEmpty();
                there.destroy();
                here.destroy();
            }
        }
    }
}
