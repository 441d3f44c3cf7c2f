package io.althing.compatibility.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestApiServer;
import io.althing.testkit.process.Polling;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@AlthingTest
@Timeout(120)
@Tag("extended")
class TestApiServerTest {
    private static KubernetesClient connect(TestApiServer server) {
        return new KubernetesClientBuilder()
                .withConfig(Config.fromKubeconfig(server.kubeconfig()))
                .build();
    }

    private static ConfigMap map(String name, String value) {
        return new ConfigMapBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .addToData("key", value)
                .build();
    }

    @Test
    void oneWriteToTheChosenObjectMeetsAConflict(TestApiServer server) {
        try (KubernetesClient client = connect(server)) {
            List.of("chosen", "other")
                    .forEach(name -> client.resource(map(name, "1")).create());
            server.conflictOnNextWrite("configmaps", "chosen");
            client.resource(map("other", "2")).patch();
            assertThatThrownBy(() -> client.resource(map("chosen", "2")).patch())
                    .isInstanceOfSatisfying(
                            KubernetesClientException.class,
                            e -> assertThat(e.getCode()).isEqualTo(409));
            assertThat(client.resource(map("chosen", "3")).patch().getData()).containsEntry("key", "3");
        }
    }

    @Test
    void anExpiredWatchEndsWithTheCodeThatMakesInformersListAgain(TestApiServer server) {
        var end = new CompletableFuture<WatcherException>();
        try (KubernetesClient client = connect(server)) {
            client.secrets().watch(new Watcher<>() {
                @Override
                public void eventReceived(Action action, Secret secret) {}

                @Override
                public void onClose(WatcherException cause) {
                    end.complete(cause);
                }
            });
            Polling.await("an open watch", Duration.ofSeconds(60), () -> server.expireWatches() == 1);
            assertThat(end.join().isHttpGone()).isTrue();
        }
    }
}
