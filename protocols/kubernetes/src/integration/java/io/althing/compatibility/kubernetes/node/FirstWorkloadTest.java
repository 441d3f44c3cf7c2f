package io.althing.compatibility.kubernetes.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.agent.node.runtime.ProcessRuntime;
import io.althing.compatibility.kubernetes.Kubectl;
import io.althing.compatibility.kubernetes.ProgramResult;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import io.fabric8.kubernetes.client.LocalPortForward;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// What a first workload needs, judged by kubectl and Helm. The node talks to the leader, and the
/// clients talk to a follower.
@EnabledOnOs(OS.LINUX)
@Tag("extended")
class FirstWorkloadTest {
    private static final String CHART = """
        apiVersion: v1
        kind: Service
        metadata: {name: db}
        spec: {clusterIP: None, selector: {app: db}, ports: [{port: 8080}]}
        ---
        apiVersion: v1
        kind: Service
        metadata: {name: web}
        spec: {selector: {app: db}, ports: [{port: 8081, targetPort: 8080}]}
        ---
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: {name: db}
        spec:
          serviceName: db
          replicas: 2
          selector: {matchLabels: {app: db}}
          persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}
          volumeClaimTemplates:
            - metadata: {name: data}
              spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
          template:
            metadata: {labels: {app: db}}
            spec:
              containers:
                - name: db
                  image: none
                  command: [node, -e, 'fs.appendFileSync("data/log", "{{ .Values.version }}");
                    http.createServer((q, r) => r.end(process.env.HOSTNAME + " " + fs.readFileSync("data/log")))
                    .listen(process.env.PORT)']
                  ports: [{containerPort: 8080}]
                  readinessProbe: {tcpSocket: {port: 8080}}
                  volumeMounts: [{name: data, mountPath: /data}]
        """;

    private static Path folder;
    private static NodeCluster cluster;
    private static Kubectl kubectl;
    private static boolean hasNamespaces;

    @BeforeAll
    static void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        cluster = new NodeCluster(folder, 2);
        cluster.member = 1 - cluster.api.members().leader();
        kubectl = cluster.api
                .kubectl()
                .with("--server=https://127.0.0.1:"
                        + cluster.api.url(cluster.member).getPort())
                .with("--insecure-skip-tls-verify");
        cluster.startNode("a", "--enable-commands --pod-ports 9500-9549");
        hasNamespaces = new ProcessRuntime(folder.resolve("test"), "")
                .obstacleToViews(folder.resolve("view"))
                .isEmpty();
        cluster.ok("POST", "daemonsets", """
        metadata: {name: tool}
        spec:
          selector: {matchLabels: {app: tool}}
          template:
            metadata: {labels: {app: tool}}
            spec: {containers: [{name: a, image: none, command: [sleep, '600']}]}
        """);
        cluster.await("daemonsets/tool", "/status/numberReady", "1");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    @Tag("thorough")
    void aChartWithAStatefulSetRunsIsReachedByNameAndKeepsItsData() throws IOException {
        ForeignPrograms.find("node");
        Path chart = Files.createDirectories(folder.resolve("chart/templates")).getParent();
        Files.writeString(chart.resolve("Chart.yaml"), "{apiVersion: v2, name: db, version: 1.0.0}");
        Files.writeString(chart.resolve("templates/all.yaml"), CHART);
        Kubectl helm = cluster.api.kubectl().program("helm");

        helm.ok("install db --wait --set=version=a " + chart);
        if (hasNamespaces) {
            awaitPage("db-1.db:8080", "db-1 a");
            awaitPage("db-0.db.default.svc.cluster.local:8080", "db-0 a");
        }

        kubectl.ok("scale statefulset/db --replicas=1");
        Polling.await("the deletion of one folder", NodeCluster.LIMIT, () -> folders() == 1);
        helm.ok("uninstall db --wait");
        cluster.await("pods/db-0", "/reason", "NotFound");
        Files.writeString(chart.resolve("templates/all.yaml"), CHART.replace("replicas: 2", "replicas: 1"));
        helm.ok("install db --set=version=b " + chart);
        kubectl.ok("rollout status statefulset/db");
        kubectl.ok("set env statefulset/db MORE=1");
        kubectl.ok("rollout status statefulset/db");
        kubectl.ok("rollout undo statefulset/db");
        kubectl.ok("rollout status statefulset/db");

        assertThat(kubectl.ok("rollout history statefulset/db")).containsPattern("\n2 .*\n3 ");
        if (hasNamespaces) {
            awaitPage("web:8081", "db-0 abbb");
            awaitPage("db:8080", "db-0 abbb");
        }
        assertForwardedPage("db-0 abbb");
    }

    private static int folders() {
        return Objects.requireNonNull(folder.resolve("a/volumes").toFile().list()).length;
    }

    /// Fetches a page from within a pod. A name appears shortly after its pod has become ready.
    private static void awaitPage(String address, String page) {
        String script = "http.get('http://" + address + "/', r => r.pipe(process.stdout))";
        if (!Polling.isTrueWithin(
                NodeCluster.LIMIT,
                () -> kubectl.run("exec daemonset/tool -- node -e", script)
                        .out()
                        .equals(page))) {
            assertThat(kubectl.ok("exec daemonset/tool -- node -e", script)).isEqualTo(page);
        }
    }

    private static void assertForwardedPage(String page) throws IOException {
        try (Kubectl.Started forward = kubectl.start("port-forward --address=127.0.0.1 db-0 :8080 :22")) {
            Polling.await("two ports", NodeCluster.LIMIT, () -> forward.out().contains("-> 22"));
            List<Integer> ports = Pattern.compile(":(\\d+) ->")
                    .matcher(forward.out())
                    .results()
                    .map(each -> Integer.valueOf(each.group(1)))
                    .toList();
            for (int i = 0; i < 3; i++) {
                assertThat(NodeCluster.fetch("127.0.0.1", ports.getFirst())).isEqualTo(page);
            }
            NodeCluster.fetch("127.0.0.1", ports.getLast());
            Polling.await(
                    "a refusal",
                    NodeCluster.LIMIT,
                    () -> forward.err().contains("does not declare the containerPort 22"));
        }
        try (LocalPortForward forward = cluster.api
                        .client()
                        .pods()
                        .inNamespace("default")
                        .withName("db-0")
                        .portForward(8080, InetAddress.ofLiteral("127.0.0.1"), 0);
                var socket = new Socket("127.0.0.1", forward.getLocalPort())) {
            socket.setSoTimeout((int) NodeCluster.LIMIT.toMillis());
            socket.getOutputStream().write("GET / HTTP/1.1\r\nHost: db\r\n\r\n".getBytes(UTF_8));
            assertThat(new String(socket.getInputStream().readNBytes(12), UTF_8))
                    .isEqualTo("HTTP/1.1 200");
        }
    }

    @Test
    void aPodResolvesItsOwnNamesAndNotTheShortNamesOfOthers() {
        assumeTrue(hasNamespaces, "this machine allows no user namespaces");
        for (String name : List.of("web-1", "web-0")) {
            cluster.ok(
                    "POST",
                    "pods",
                    "{metadata: {name: " + name + "}, spec: {nodeName: a, subdomain: all,"
                            + " containers: [{name: a, image: none, command: [sleep, '600']}]}}");
            cluster.await("pods/" + name, "/status/phase", "Running");
        }
        assertThat(kubectl.ok("exec web-0 -- sh -c", """
            hostname -f
            for name in web-0 web-1 web-0.all.default.svc.cluster.local.; do
              getent -s files hosts $name >/dev/null && echo $name
            done""").lines())
                .containsExactly(
                        "web-0.all.default.svc.cluster.local", "web-0", "web-0.all.default.svc.cluster.local.");
    }

    @Test
    void execCarriesInputOutputErrorsAndTheExitCode() {
        String text = "0123456789abcde\n".repeat(1 << 16);

        ProgramResult result = kubectl.input(text).run("exec -i daemonset/tool -- sh -c", "cat; echo oops >&2; exit 3");

        assertThat(result.out().strip().equals(text.strip()))
                .as("the output is the input")
                .isTrue();
        assertThat(result.failed()).contains("oops", "exit code 3");
        assertThat(kubectl.run("exec daemonset/tool -- no-such-program").failed())
                .contains("executable file not found");
    }

    @Test
    void clientGoFindsTheApiFromWithinAPod() {
        String program = ForeignPrograms.find("kubectl").toString();
        cluster.ok("POST", "configmaps", "{metadata: {name: inside}, data: {word: found}}");
        String get = program + " get configmap inside -o jsonpath={.data.word}";
        // Without namespaces, a client must be told where the files are.
        String flags = " "
                + "--server=https://$KUBERNETES_SERVICE_HOST:$KUBERNETES_SERVICE_PORT"
                + " --token=$(cat $SERVICE_ACCOUNT_DIR/token)"
                + " --certificate-authority=$SERVICE_ACCOUNT_DIR/ca.crt";
        kubectl.ok("create rolebinding viewer --clusterrole=view --serviceaccount=default:default");

        assertThat(kubectl.ok("exec daemonset/tool -- sh -c", hasNamespaces ? get : get + flags))
                .isEqualTo("found");
    }

    @Test
    void aNodeWithoutNamespacesSaysSoInAnEvent() throws IOException {
        cluster.startNode("b", "--enable-commands --no-pod-namespaces --pod-ports 9550-9599 --taints own=b:NoSchedule");
        cluster.ok("POST", "pods", """
        metadata: {name: plain}
        spec:
          nodeName: b
          restartPolicy: Never
          containers: [{name: a, image: none, command: [test, -s, $(SERVICE_ACCOUNT_DIR)/token]}]
        """);

        cluster.await("pods/plain", "/status/phase", "Succeeded");
        assertThat(cluster.send("POST", "pods/plain/exec?command=date", "").body())
                .as("the cause, also without a WebSocket")
                .contains("the pod is not running");
        Polling.await(
                "an event",
                NodeCluster.LIMIT,
                () -> cluster.events()
                        .toString()
                        .contains("plain NoPodNamespaces: the names of Services do not resolve"));
    }
}
