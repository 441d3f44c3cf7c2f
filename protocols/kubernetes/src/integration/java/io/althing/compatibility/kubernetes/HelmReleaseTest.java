package io.althing.compatibility.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Helm 3 applies on the client, and Helm 4 on the server.
@Tag("extended")
class HelmReleaseTest {
    private static final String TEMPLATE = """
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: shop}
        data: {mode: {{ .Values.mode }}, server: "{{ .Capabilities.KubeVersion.Minor }}"}
        ---
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: shop}
        spec:
          replicas: 0
          selector: {matchLabels: {app: shop}}
          template:
            metadata: {labels: {app: shop}}
            spec:
              containers: [{name: shop, image: shop, command: [serve, {{ .Values.mode }}]}]
        {{- if eq .Values.mode "fast" }}
        ---
        apiVersion: v1
        kind: Secret
        metadata: {name: extra}
        stringData: {key: value}
        {{- end }}
        """;

    @ParameterizedTest
    @ValueSource(strings = {"helm3", "helm"})
    void aChartIsInstalledUpgradedRolledBackAndUninstalled(String program, @TempDir Path chart) throws IOException {
        Files.writeString(chart.resolve("Chart.yaml"), "{apiVersion: v2, name: shop, version: 1.0.0}");
        Files.writeString(Files.createDirectory(chart.resolve("templates")).resolve("all.yaml"), TEMPLATE);
        Kubectl kubectl = KubernetesCluster.shared().kubectl().in("shop-" + program);
        Kubectl helm = kubectl.program(program);
        String state = "get configmap/shop deployment/shop secret/extra --ignore-not-found -o";
        String fields = "jsonpath={..mode} {..server} {..command[1]} {..key}";

        assertThat(helm.ok("install shop --create-namespace --wait --set=mode=slow " + chart))
                .contains("STATUS: deployed");
        assertThat(kubectl.ok(state, fields)).isEqualTo("slow 34 slow");

        helm.ok("upgrade shop --set=mode=fast " + chart);
        assertThat(kubectl.ok(state, fields)).isEqualTo("fast 34 fast dmFsdWU=");

        helm.ok("rollback shop 1");
        assertThat(kubectl.ok(state, fields)).isEqualTo("slow 34 slow");
        assertThat(helm.ok("history shop")).containsPattern("\n3 .*deployed.*Rollback to 1");

        helm.ok("uninstall shop");
        assertThat(kubectl.ok("get deployments,secrets -o name")).isEmpty();
    }
}
