package io.althing.acceptance.deployment;

import static io.althing.acceptance.deployment.Deployment.OPS;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.acceptance.deployment.Sandbox.Engine;
import io.althing.acceptance.reach.ClientProbe;
import io.althing.acceptance.reach.Entrance;
import io.althing.acceptance.reach.Way;
import io.althing.build.release.CheckoutImage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The chart on real Kubernetes, with containerd, a kubelet and kube-proxy on one node. The
/// namespace enforces the strictest of the Pod Security Standards.
@Tag("thorough")
@Timeout(3600)
class ChartOnKubeletTest {
    private static final Path CHART = OPS.resolve("helm/althing");
    private static final String SMALL = " --wait --timeout=9m --set=antiAffinity=preferred,storage.size=1Gi"
            + ",resources.requests.cpu=100m,resources.limits.memory=1Gi";
    private static final String MEMBERS = "-l app.kubernetes.io/name=althing";

    @TempDir
    Path folder;

    private Sandbox sandbox;

    @BeforeEach
    void start() throws IOException {
        sandbox = Sandbox.start(folder, Engine.KUBERNETES);
        sandbox.run("ctr -n k8s.io images import " + CheckoutImage.ofCurrentProgram(OPS.getParent()));
        sandbox.run("kubectl label namespace default pod-security.kubernetes.io/enforce=restricted");
    }

    @AfterEach
    void stop() throws IOException {
        try (var _ = sandbox) {
            if (sandbox != null) {
                String state = "kubectl get pods,pvc,events; kubectl logs --prefix --tail=50 " + MEMBERS;
                System.out.println(sandbox.command(state).run().output());
            }
        }
    }

    @Test
    void allClientsWorkThroughTheServiceAndSurviveTheStopOfEachMember() throws IOException {
        String protocols = Deployment.protocols().stream()
                .map(name -> ",protocols." + name + ".enabled=true")
                .collect(Collectors.joining());
        sandbox.run("helm install althing " + CHART + SMALL + ",image.tag=test,tls.enabled=false" + protocols
                + ",settings.rocketmq-create-topics=true");
        sandbox.run(
                "kubectl create namespace shop; until kubectl -n shop get serviceaccount default; do sleep 1; done");
        sandbox.run("kubectl -n shop run app --image=althing:test --command -- sleep infinity");
        sandbox.run("kubectl -n shop wait pod/app --for=condition=Ready --timeout=5m");
        List<String> inPod = sandbox.besideProcess(sandbox.run("pgrep -xf 'sleep infinity'"));
        try (var probe = ClientProbe.start(folder, Way.SERVICE, inPod, List.of(Entrance.at("althing.default.svc")))) {
            probe.assertAsDocumented();
            for (int member = 0; member < 3; member++) {
                // While the node is cordoned, the new pod cannot start.
                sandbox.run("kubectl cordon sandbox; kubectl delete pod althing-" + member);
                probe.assertAsDocumentedWithoutAMember();
                sandbox.run("kubectl uncordon sandbox");
                awaitReady(3);
            }
        }
    }

    @Test
    void theClusterSurvivesAnUpgradeAndFaults() throws IOException {
        CheckoutImage.Released last = CheckoutImage.ofLastRelease(OPS.getParent());
        // The archive of that release lacks the full name.
        String name = "althing:" + CheckoutImage.LAST_VERSION;
        sandbox.run("ctr -n k8s.io images import --index-name docker.io/library/" + name + " " + last.image());
        try (var writer = install(last.ops().resolve("helm/althing"), "")) {
            Map<String, Long> founders = writer.awaitVoters(3);

            upgrade("image.tag=test,protocols.nacos.enabled=true");
            assertThat(writer.awaitVoters(3)).isEqualTo(founders);
            sandbox.awaitOutput("kubectl logs althing-0", "feature_level_raised");

            injectFaults(writer, founders);
        }
    }

    @Test
    void scalingRestartsNoPodAndASecretSetsThePassword() throws IOException {
        try (var writer = install(CHART, ",image.tag=test")) {
            Map<String, Long> three = writer.awaitVoters(3);
            String pods = "kubectl get pods althing-0 althing-1 althing-2 -o jsonpath={.items[*].metadata.uid}";
            String before = sandbox.run(pods);
            upgrade("members=5");
            writer.awaitVoters(5);
            upgrade("members=3");
            assertThat(writer.awaitVoters(3)).isEqualTo(three);
            assertThat(sandbox.run(pods)).as("pods after scaling").isEqualTo(before);
        }
        sandbox.run("kubectl create secret generic root --from-literal=password=secret");
        upgrade("rootPasswordSecretName=root");
        assertThat(sandbox.run("curl -s --cacert tls/ca.crt https://althing.default.svc:2379/v3/kv/range"
                        + " -d '{\"key\": \"YQ==\"}'"))
                .contains("user name is empty");
        sandbox.run("kubectl exec althing-0 -- ctl put greeting hello");
    }

    /// Installs a chart with TLS, and starts a client that writes through its Service.
    private SandboxedWriter install(Path chart, String values) throws IOException {
        sandbox.run(OPS + "/make-certificates tls '*.althing-members.default.svc' althing.default.svc");
        sandbox.run("kubectl create secret generic tls --from-file=tls/member");
        sandbox.run("helm install althing " + chart + SMALL + ",tls.secretName=tls" + values);
        return new SandboxedWriter(sandbox.wrapper(), "https://althing.default.svc:2379", folder + "/tls/ca.crt");
    }

    private void injectFaults(SandboxedWriter writer, Map<String, Long> founders) throws IOException {
        // The pattern does not match the command line of the shell itself.
        sandbox.run("kill -KILL $(pgrep -f 'serve --name=althing-[012]')");
        assertThat(writer.awaitVoters(3)).isEqualTo(founders);
        awaitReady(3);

        sandbox.run("kubectl delete pvc/data-althing-1 pod/althing-1");
        Map<String, Long> healed = writer.awaitVoters(3, founders.get("althing-1"));
        awaitReady(3);

        // All members get new addresses, and one of them loses its data.
        sandbox.run("kubectl delete --wait=false pvc/data-althing-0; kubectl delete pods " + MEMBERS);
        writer.awaitVoters(3, healed.get("althing-0"));
        awaitReady(3);
    }

    private void upgrade(String values) throws IOException {
        sandbox.run("helm upgrade althing " + CHART + " --reuse-values --wait --timeout=9m --set=" + values);
        sandbox.run("kubectl rollout status statefulset/althing");
    }

    private void awaitReady(int members) throws IOException {
        sandbox.run("kubectl wait statefulset/althing --timeout=9m --for=jsonpath={.status.readyReplicas}=" + members);
    }
}
