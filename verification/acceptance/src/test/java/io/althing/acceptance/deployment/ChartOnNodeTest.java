package io.althing.acceptance.deployment;

import static io.althing.acceptance.deployment.Deployment.OPS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.agent.node.NodeAgent;
import io.althing.agent.node.NodeOptions;
import io.althing.build.release.CheckoutImage;
import io.althing.client.AlthingOptions;
import io.althing.client.Tls;
import io.althing.testkit.TestApiServer;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Helm installs the chart on Althing's own Kubernetes API, whose node runs three members with TLS
/// in containers. A client writes all the time, and no step calls the members' administration.
@Timeout(1800)
class ChartOnNodeTest {
    private static final String CHART = OPS.resolve("helm/althing").toString();

    @TempDir
    Path folder;

    private Path imageWork;
    private TestApiServer api;
    private NodeAgent node;
    private ClusterWriter writer;

    /// The programs are looked up first, so that a test that is skipped starts nothing.
    @BeforeEach
    void startNode() throws IOException {
        List.of("helm", "kubectl", "openssl", "runc", "skopeo", "umoci", "slirp4netns")
                .forEach(ForeignPrograms::find);
        assumeTrue("root".equals(System.getProperty("user.name")), "runc needs root");
        imageWork = Files.createTempDirectory(Files.createDirectories(OPS.resolveSibling("target")), "image");
        api = TestApiServer.start();
        Files.writeString(folder.resolve("kubeconfig"), api.kubeconfig());
        List<String> flags = List.of(
                "--node",
                "--containers",
                "--privileged-namespaces",
                "default",
                "--name",
                "a",
                "--server",
                api.url().toString(),
                "--data-dir",
                folder + "/node",
                "--image-dir",
                Files.createDirectory(folder.resolve("images")).toString());
        node = NodeAgent.start(NodeOptions.parse(flags, Map.of("PATH", "/usr/sbin:/usr/bin:" + System.getenv("PATH"))));
    }

    @AfterEach
    void stop() throws IOException {
        try (var _ = api;
                var _ = node;
                var _ = writer) {
            if (node != null) {
                FileTrees.delete(imageWork);
                for (String words : List.of(
                        "get pods,pvc,events", "logs --prefix --tail=60 -l app.kubernetes.io/instance=althing")) {
                    System.out.println(command("kubectl " + words).run().output());
                }
            }
        }
    }

    @Test
    @Tag("thorough")
    void aMemberReplacesItsLostClaim() throws IOException {
        Path mounted = new CheckoutImage(OPS.getParent(), imageWork)
                .writeFromThisMachine(folder.resolve("images/althing.tar"));
        loseClaim("althing-0", install(chartWithMount(mounted)));
    }

    /// Returns a copy of the chart whose pods have one more volume.
    private String chartWithMount(Path source) throws IOException {
        Path copy = Files.createDirectory(folder.resolve("chart"));
        FileTrees.copy(Path.of(CHART), copy);
        for (String name : List.of("statefulset.yaml", "create-cluster.yaml")) {
            Path file = copy.resolve("templates").resolve(name);
            Files.writeString(
                    file,
                    Files.readString(file)
                            .replaceFirst(
                                    "( +- .name: )tmp, mountPath.*",
                                    "$0\n$1mounted, mountPath: /mounted, readOnly: true}")
                            .replaceFirst(
                                    "( +- .name: )tmp, emptyDir.*",
                                    "$0\n$1mounted, hostPath: {path: '" + source + "'}}"));
        }
        return copy.toString();
    }

    @Test
    @Tag("thorough")
    void theImageOfAReleaseHealsScalesAndUpgrades() throws IOException {
        new CheckoutImage(OPS.getParent(), imageWork).writeAsReleased(folder.resolve("images/althing.tar"));
        Map<String, Long> founders = install(CHART);
        assertThat(command("kubectl exec althing-0 -- bash -c")
                        .arguments(": </dev/tcp/10.88.127.1/2380")
                        .run()
                        .output())
                .as("a connection to an address that no pod has")
                .contains("No route to host");
        run("kubectl delete pod althing-1");
        run("kubectl wait pod/althing-1 --for=create --timeout=5m");
        run("kubectl wait pod/althing-1 --for=condition=Ready --timeout=5m");
        assertThat(writer.awaitVoters(3)).isEqualTo(founders);
        Map<String, Long> three = loseClaim("althing-0", founders);

        List<String> pods = podIds();
        upgrade("members=5");
        Map<String, Long> five = writer.awaitVoters(5);
        upgrade("members=3");
        assertThat(writer.awaitVoters(3)).isEqualTo(three);
        // The claims of the removed members return.
        upgrade("members=5");
        writer.awaitVoters(5, five.get("althing-3"), five.get("althing-4"));
        assertThat(run("kubectl exec althing-4 -- ls /var/lib/althing/data")).contains("quarantine-1");
        upgrade("members=3");
        assertThat(writer.awaitVoters(3)).isEqualTo(three);
        assertThat(podIds()).as("pods after scaling").isEqualTo(pods);

        upgrade("protocols.zookeeper.enabled=true");
        run("kubectl rollout status statefulset/althing");
        assertThat(podIds()).doesNotContainAnyElementsOf(pods);
        assertThat(writer.awaitVoters(3)).isEqualTo(three);
        assertThat(run("kubectl exec althing-0 -- ctl member list"))
                .contains("althing-2")
                .doesNotContain("althing-3");
        assertThat(command("helm upgrade althing --reuse-values --set=members=1")
                        .arguments(CHART)
                        .run()
                        .output())
                .contains("must be a majority");

        run("kubectl delete pvc,pods -l app.kubernetes.io/name=althing");
        awaitOutput("kubectl logs althing-0", "no member has data");
        assertThat(run("kubectl get jobs -o name")).isEmpty();
    }

    private Map<String, Long> install(String chart) throws IOException {
        ChildProgram.of(
                        OPS + "/make-certificates",
                        folder + "/tls",
                        "*.althing-members.default.svc",
                        "althing.default.svc")
                .run()
                .orThrow();
        run("kubectl create secret generic tls", "--from-file=" + folder + "/tls/member");
        run(
                "helm install althing",
                chart,
                "--set=image.tag=test,tls.secretName=tls,antiAffinity=preferred",
                "--set=resources.requests.cpu=200m,resources.limits.memory=1Gi,storage.size=1Gi");
        awaitThreeReady();
        run("kubectl wait jobs --all --for=condition=Complete --timeout=5m");
        String address = run("kubectl get service althing -o jsonpath={.spec.clusterIP}");
        Tls tls = Tls.trusting(folder.resolve("tls/ca.crt")).expectHostName("althing.default.svc");
        writer = new ClusterWriter(
                List.of("https://" + address + ":2379"),
                AlthingOptions.defaults().tls(tls));
        return writer.awaitVoters(3);
    }

    private Map<String, Long> loseClaim(String pod, Map<String, Long> before) throws IOException {
        run("kubectl delete pvc/data-" + pod + " pod/" + pod);
        Map<String, Long> after = writer.awaitVoters(3, before.get(pod));
        awaitThreeReady();
        assertThat(after).containsOnlyKeys(before.keySet());
        return after;
    }

    private void upgrade(String value) throws IOException {
        run("helm upgrade althing", CHART, "--reuse-values", "--wait", "--timeout=8m", "--set=" + value);
    }

    private List<String> podIds() throws IOException {
        return List.of(run("kubectl get pods althing-0 althing-1 althing-2 -o jsonpath={.items[*].metadata.uid}")
                .split(" "));
    }

    private void awaitThreeReady() throws IOException {
        run("kubectl wait statefulset/althing --timeout=7m --for=jsonpath={.status.readyReplicas}=3");
    }

    private void awaitOutput(String words, String text) {
        assertThat(Polling.isTrueWithin(ClusterWriter.LIMIT, Duration.ofSeconds(2), () -> {
                    try {
                        return command(words).run().output().contains(text);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }))
                .as("%s prints: %s", words, text)
                .isTrue();
    }

    private String run(String words, String... more) throws IOException {
        System.out.println("$ " + words + " " + String.join(" ", more));
        return command(words).arguments(more).separateErrors().run().orThrow();
    }

    private ChildProgram command(String words) {
        List<String> all = List.of(words.split(" "));
        return ChildProgram.of(ForeignPrograms.find(all.getFirst()))
                .arguments(all.subList(1, all.size()))
                .withoutEnvironment(_ -> true)
                .environment(Map.of("HOME", folder.toString(), "KUBECONFIG", folder + "/kubeconfig"))
                .limit(ClusterWriter.LIMIT);
    }
}
