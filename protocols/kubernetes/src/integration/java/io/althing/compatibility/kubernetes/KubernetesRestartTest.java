package io.althing.compatibility.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.FreePorts;
import io.althing.testkit.RestartLoad;
import io.althing.testkit.RestartingCluster;
import io.althing.testkit.process.LoadBalancer;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class KubernetesRestartTest {
    @Test
    void noRequestOfFabric8FailsInARollingRestart(@TempDir Path folder) throws Exception {
        int port = FreePorts.take(1).getFirst();
        var config = new ConfigBuilder(Config.empty())
                .withMasterUrl("https://127.0.0.1:" + port)
                .withTrustCerts(true)
                .withNamespace("default")
                .build();
        try (var members = RestartingCluster.start("kubernetes");
                var _ = LoadBalancer.start(
                        folder,
                        port,
                        members.addresses("kubernetes"),
                        members.cluster().endpoints());
                var client = new KubernetesClientBuilder().withConfig(config).build()) {
            new RestartLoad("fabric8", number -> {
                        var settings = new ConfigMapBuilder()
                                .withNewMetadata()
                                .withName("settings")
                                .endMetadata()
                                .addToData("key", "value-" + number)
                                .build();
                        client.resource(settings).serverSideApply();
                        assertThat(client.resource(settings).get().getData()).isEqualTo(settings.getData());
                    })
                    .during(members::step)
                    .requireNoFailure();
        }
    }
}
