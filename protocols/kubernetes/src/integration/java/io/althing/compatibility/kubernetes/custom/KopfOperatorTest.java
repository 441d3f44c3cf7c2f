package io.althing.compatibility.kubernetes.custom;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.compatibility.kubernetes.KubernetesCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// An operator in Python, which knows nothing of Althing.
@Tag("thorough")
class KopfOperatorTest {
    private static final String OPERATOR = """
            import kopf, kubernetes

            @kopf.on.create('%1$s', 'widgets')
            def create(body, spec, name, namespace, **_):
                child = {'metadata': {'name': name}, 'data': {'size': str(spec['size'])}}
                kopf.adopt(child)
                kubernetes.client.CoreV1Api().create_namespaced_config_map(namespace, child)
                kopf.info(body, reason='Created', message='The child exists.')
                return 'done'

            @kopf.on.update('%1$s', 'widgets', field='spec.size')
            def resize(new, name, namespace, **_):
                kubernetes.client.CoreV1Api().patch_namespaced_config_map(name, namespace, {'data': {'size': str(new)}})

            @kopf.on.delete('%1$s', 'widgets')
            def delete(namespace, **_):
                kubernetes.client.CoreV1Api().create_namespaced_config_map(namespace, {'metadata': {'name': 'deleted'}})
            """;

    @Test
    void itHandlesCreationUpdateAndDeletion() throws IOException {
        ForeignPrograms.pythonWith("kubernetes");
        Path python = ForeignPrograms.pythonWith("kopf");
        KubernetesCluster cluster = KubernetesCluster.shared();
        String namespace = cluster.newNamespace();
        String group = namespace + ".example.com";
        String configMaps = "/api/v1/namespaces/" + namespace + "/configmaps/";
        String widget = "/apis/" + group + "/v1/namespaces/" + namespace + "/widgets/a";
        Manifests.define(
                group,
                "versions: [{name: v1, served: true, storage: true, subresources: "
                        + "{status: {}}, schema: {openAPIV3Schema: {type: object, "
                        + "x-kubernetes-preserve-unknown-fields: true}}}]");
        Path log = cluster.save("");
        var command = ChildProgram.of(
                python.toString(),
                "-m",
                "kopf",
                "run",
                "--standalone",
                "--namespace",
                namespace,
                Files.writeString(log.resolveSibling("widgets.py"), OPERATOR.formatted(group))
                        .toString());
        Process operator = command.environment(
                        "KUBECONFIG", cluster.kubeconfig().toString())
                .withoutEnvironment(name -> name.equalsIgnoreCase("https_proxy"))
                .logTo(log)
                .start()
                .process();
        try {
            Manifests.widget(group + "/v1", namespace, "a", "{size: 1}");
            Manifests.await(
                    "the status",
                    () -> Manifests.get(widget).at("/status/create").asText().equals("done"));
            Manifests.widget(group + "/v1", namespace, "a", "{size: 2}");
            Manifests.await(
                    "the update",
                    () -> Manifests.get(configMaps + "a")
                            .at("/data/size")
                            .asText()
                            .equals("2"));
            cluster.send(0, "DELETE", widget, "");
            Manifests.await(
                    "the collection of the child",
                    () -> Manifests.get(configMaps + "a").path("code").asInt() == 404);
            assertThat(Manifests.get(configMaps + "deleted").path("kind").asText())
                    .isEqualTo("ConfigMap");
            Manifests.await(
                    "the operator's events",
                    () -> !Manifests.get("/api/v1/namespaces/" + namespace + "/events")
                            .path("items")
                            .isEmpty());
        } catch (AssertionError | IllegalStateException e) {
            throw new AssertionError(Files.readString(log), e);
        } finally {
            operator.destroyForcibly().onExit().join();
        }
    }
}
