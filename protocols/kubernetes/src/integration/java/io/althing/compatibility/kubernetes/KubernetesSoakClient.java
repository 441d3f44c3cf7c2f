package io.althing.compatibility.kubernetes;

import static io.althing.testkit.soak.SoakSession.await;
import static io.althing.testkit.soak.SoakSession.check;

import io.althing.testkit.soak.SoakClient;
import io.althing.testkit.soak.SoakSession;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.util.concurrent.LinkedBlockingQueue;

/// Applies, watches and deletes ConfigMaps with fabric8.
public final class KubernetesSoakClient implements SoakClient {
    @Override
    public void run(SoakSession session) throws Exception {
        var config = new ConfigBuilder(Config.empty())
                .withMasterUrl("https://" + session.address("kubernetes-listen-urls"))
                .withOauthToken(session.token())
                .withTrustCerts(true)
                .withNamespace("default")
                .build();
        var deleted = new LinkedBlockingQueue<String>();
        try (var client = new KubernetesClientBuilder().withConfig(config).build();
                var _ = client.configMaps().inform(new Deletions(deleted))) {
            session.rounds(name -> {
                var settings = new ConfigMapBuilder()
                        .withNewMetadata()
                        .withName(session.recurring(name))
                        .endMetadata()
                        .addToData("round", name)
                        .build();
                client.resource(settings).serverSideApply();
                check(client.resource(settings).get().getData(), settings.getData());
                client.resource(settings).delete();
                await(deleted, name::equals);
            });
        }
    }

    private record Deletions(LinkedBlockingQueue<String> rounds) implements ResourceEventHandler<ConfigMap> {
        @Override
        public void onAdd(ConfigMap added) {}

        @Override
        public void onUpdate(ConfigMap before, ConfigMap after) {}

        @Override
        public void onDelete(ConfigMap deleted, boolean isStateUnknown) {
            rounds.add(deleted.getData().get("round"));
        }
    }
}
