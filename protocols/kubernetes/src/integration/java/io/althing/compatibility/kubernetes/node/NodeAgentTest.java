package io.althing.compatibility.kubernetes.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.compatibility.kubernetes.Kubectl;
import io.althing.feature.kubernetes.logs.LogCipher;
import io.althing.feature.kubernetes.logs.LogRequest;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/// One member with a node, DNS and Consul's API.
@EnabledOnOs(OS.LINUX)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("extended")
class NodeAgentTest {
    private static final String CONTAINER = "/status/containerStatuses/0";

    private static Path folder;
    private static NodeCluster cluster;

    @BeforeAll
    static void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        cluster = new NodeCluster(
                folder,
                1,
                "--protocols=kubernetes,dns,consul",
                "--consul-listen-urls=tcp://127.0.0.1:0",
                "--dns-listen-tcp=tcp://127.0.0.1:0",
                "--dns-listen-udp=udp://127.0.0.1:0");
        cluster.startNode("a", "--enable-commands --pod-ports 9200-9299 --labels disk=ssd --capacity pods=20");
        cluster.await("nodes/a", "/status/conditions/0/status", "True");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void kubectlShowsLogsAndFollowsThemToTheEnd() {
        Kubectl kubectl = cluster.api.kubectl();
        cluster.ok("POST", "pods", """
                metadata: {name: talker}
                spec:
                  nodeSelector: {disk: ssd}
                  volumes: [{name: v, emptyDir: {}}]
                  containers:
                  - name: main
                    image: none
                    volumeMounts: [{name: v, mountPath: /v}]
                    command: [sh, -c, 'test -e v/f || { touch v/f; echo crash >&2; exit 1; };
                      trap "echo bye; exit" TERM; echo one; echo two; sleep 600 & wait']
                """);
        cluster.await(
                "pods/talker",
                pod -> pod.at(CONTAINER + "/restartCount").asInt() == 1
                        && pod.at(CONTAINER + "/ready").asBoolean());
        try (Kubectl.Started follower = kubectl.start("logs -f talker")) {
            Polling.await("lines", NodeCluster.LIMIT, () -> follower.out().equals("one\ntwo\n"));
            assertThat(kubectl.ok("logs talker --previous")).isEqualTo("crash");
            assertThat(kubectl.ok("logs talker --tail=1 --timestamps --since=1h"))
                    .matches("20\\S+Z two");
            assertThat(cluster.send("GET", "pods/talker/log?container=x", "").body())
                    .contains("container x is not valid for pod talker");
            cluster.ok("DELETE", "pods/talker", "");
            assertThat(follower.result().ok()).isEqualTo("one\ntwo\nbye");
        }
        cluster.await("pods/talker", "/reason", "NotFound");
        assertThat(cluster.events()).contains("talker Started: Started container main");
    }

    @Test
    void theAgentSendsNothingToAClientWithoutItsKey() throws IOException {
        int port = cluster.ok("GET", "nodes/a", "")
                .at("/status/daemonEndpoints/kubeletEndpoint/Port")
                .asInt();
        try (var socket = new Socket("127.0.0.1", port)) {
            byte[] zeros = new byte[LogCipher.NONCE_BYTES];
            socket.getOutputStream().write(zeros);
            var cipher = new LogCipher(zeros, zeros, socket.getInputStream().readNBytes(LogCipher.NONCE_BYTES));
            socket.getOutputStream()
                    .write(cipher.seal(new LogRequest("uid", "main", false, false, false, 0, 1, 1).bytes()));
            assertThat(socket.getInputStream().readAllBytes()).isEmpty();
        }
    }

    @Test
    void aJobRunsToItsEnd() {
        cluster.ok("POST", "jobs", """
                metadata: {name: sum}
                spec:
                  completions: 2
                  template: {spec: {restartPolicy: Never, containers: [{name: a, image: none, command: ['true']}]}}
                """);
        cluster.await("jobs/sum", "/status/succeeded", "2");
    }

    @Test
    void aServiceIsReachedAtItsAddressesAndFoundByDnsAndConsul() {
        ForeignPrograms.find("node");
        cluster.ok("POST", "pods", """
                metadata: {name: shop-1, labels: {app: shop}}
                spec:
                  containers:
                  - name: main
                    image: none
                    command: [node, -e, 'http.createServer((q, r) => r.end("hello"))
                      .listen(process.env.PORT, process.env.POD_IP)']
                    ports: [{containerPort: 8080}]
                    readinessProbe: {httpGet: {port: 8080}}
                """);
        String spec = "{metadata: {name: %s}, spec: {selector: {app: shop}, ports: [{name: http, port: 8080}], %s}}";
        JsonNode service = cluster.ok("POST", "services", spec.formatted("shop", "type: NodePort"))
                .path("spec");
        cluster.ok("POST", "services", spec.formatted("each", "clusterIP: None"));
        cluster.ok(
                "POST",
                "services",
                "{metadata: {name: far}, spec: {type: ExternalName, externalName: db.example.com}}");
        String address = service.path("clusterIP").asText();

        await(() -> NodeCluster.fetch(address, 8080), "hello");
        await(
                () -> NodeCluster.fetch(
                        "127.0.0.1", service.at("/ports/0/nodePort").asInt()),
                "hello");
        await(() -> dns("shop", Type.A), address);
        await(() -> dns("_http._tcp.shop", Type.SRV), "0 100 8080 shop.default.svc.cluster.local.");
        await(() -> dns("each", Type.A), "127.0.0.1");
        await(() -> dns("shop-1.each", Type.A), "127.0.0.1");
        await(() -> dns("far", Type.A), "db.example.com.");
        assertThat(dns("_http._udp.shop", Type.SRV)).isEqualTo("NXDOMAIN");
        assertThat(dns("shop", Type.AAAA)).isEqualTo("NOERROR");
        await(() -> Integer.toString(instances("shop.default.svc").size()), "1");
        JsonNode instance = instances("shop.default.svc").at("/0/Service");
        assertThat(NodeCluster.fetch(
                        instance.path("Address").asText(), instance.path("Port").asInt()))
                .isEqualTo("hello");
        assertThat(dns("_http._tcp.each", Type.SRV))
                .isEqualTo("0 100 " + instance.path("Port") + " shop-1.each.default.svc.cluster.local.");

        cluster.ok("DELETE", "pods/shop-1", "");
        await(() -> dns("each", Type.A), "NXDOMAIN");
        assertThat(dns("shop", Type.A)).isEqualTo(address);
        cluster.ok("DELETE", "services/shop", "");
        await(() -> dns("shop", Type.A), "NXDOMAIN");
    }

    @Test
    void anAddressOrAPortBelongsToOneService() {
        String spec =
                "{metadata: {name: %s}, spec: {type: NodePort, clusterIP: '%s', ports: [{port: 8080, nodePort: %d}]}}";
        JsonNode first =
                cluster.ok("POST", "services", spec.formatted("first", "", 0)).path("spec");
        String address = first.path("clusterIP").asText();
        int port = first.at("/ports/0/nodePort").asInt();

        assertThat(cluster.send("POST", "services", spec.formatted("b", address, 0))
                        .body())
                .contains("provided IP is already allocated");
        assertThat(cluster.send("POST", "services", spec.formatted("b", "", port))
                        .body())
                .contains("provided port is already allocated");
        assertThat(cluster.send("POST", "services", spec.formatted("b", "127.0.0.1", 2379))
                        .body())
                .contains("127.96.0.0/12", "30000-32767");
        assertThat(cluster.ok("PUT", "services/first", spec.formatted("first", "", 0))
                        .path("spec"))
                .isEqualTo(first);
        cluster.ok("DELETE", "services/first", "");
        cluster.ok("POST", "services", spec.formatted("b", address, port));
        cluster.ok("DELETE", "services/b", "");
    }

    @Test
    void aServiceLeavesANameOfTheRegistryToItsOwner() {
        consul(
                "PUT",
                "catalog/register",
                "{\"Node\": \"n\", \"Address\": \"10.0.0.1\", \"Service\": {\"Service\": \"pay.default.svc\"}}");
        cluster.ok("POST", "services", "{metadata: {name: pay}, spec: {ports: [{port: 8080}]}}");
        Polling.await(
                "a warning",
                NodeCluster.LIMIT,
                () -> cluster.events().toString().contains("pay RegistryNameTaken"));
        assertThat(dns("pay", Type.A)).isEqualTo("NXDOMAIN");
        assertThat(instances("pay.default.svc")).hasSize(1);
    }

    @Test
    void afterAKillTheNextAgentLeavesOneProcessForEachContainer() throws IOException {
        ChildProgram command =
                cluster.nodeCommand("k", "--enable-commands --pod-ports 9300-9399 --taints own=k:NoSchedule");
        Process agent = cluster.start(command);
        cluster.await("nodes/k", "/spec/taints/0/key", "own");
        cluster.ok(
                "POST",
                "pods",
                "{metadata: {name: sleeper}, spec: {nodeName: k,"
                        + " containers: [{name: a, image: none, command: [sleep, '601']}]}}");
        ProcessHandle first = process(cluster.await("pods/sleeper", CONTAINER + "/ready", "true"));

        agent.destroyForcibly().onExit().join();
        assertThat(first.info().command()).isPresent();
        Process next = cluster.start(command);
        JsonNode pod = cluster.await("pods/sleeper", CONTAINER + "/restartCount", "1");
        ProcessHandle second = process(pod);
        assertThat(pod.at(CONTAINER + "/lastState/terminated/reason").asText()).isEqualTo("ContainerStatusUnknown");
        assertThat(first.info().command()).isEmpty();

        next.destroy();
        next.onExit().join();
        assertThat(second.info().command()).isEmpty();
        assertThat(cluster.send("GET", "pods/sleeper/log", "").body()).contains("cannot get logs from the node k");
    }

    private static ProcessHandle process(JsonNode pod) {
        return ProcessHandle.of(Long.parseLong(
                        pod.at(CONTAINER + "/containerID").asText().replace("process://", "")))
                .orElseThrow();
    }

    /// The last test, as it turns authentication on.
    @Test
    @Order(Integer.MAX_VALUE)
    void aNodeNeedsOnlyTheRolesOfTheDocs() throws IOException {
        Kubectl kubectl = cluster.api.kubectl();
        kubectl.ok("create clusterrolebinding nodes --clusterrole system:node --user node-narrow");
        cluster.ok("POST", "secrets", "{metadata: {name: foreign}, stringData: {WORD: other}}");
        cluster.ok("POST", "secrets", "{metadata: {name: login}, stringData: {WORD: s3cr3t}}");
        cluster.ok("POST", "pods", """
                metadata: {name: narrow}
                spec:
                  nodeName: narrow
                  containers: [{name: a, image: none, command: [sh, -c, 'echo $WORD; sleep 600'],
                    envFrom: [{secretRef: {name: login}}]}]
                """);
        for (String each : List.of(
                "user add root:secret", "user grant-role root root", "user add node-narrow:secret", "auth enable")) {
            cluster.api.ctl(each).ok();
        }
        cluster.token = "root:secret";
        Path token = Files.writeString(folder.resolve("token"), "node-narrow:secret\n");
        cluster.startNode("narrow", "--enable-commands --pod-ports 9400-9499 --token-file " + token);

        await(() -> cluster.send("GET", "pods/narrow/log", "").body(), "s3cr3t\n");
        cluster.await("pods/narrow", CONTAINER + "/ready", "true");
        assertThat(cluster.api
                        .send(
                                0,
                                "GET",
                                NodeCluster.path("pods/narrow/log"),
                                "",
                                "Authorization",
                                "Bearer node-narrow:secret")
                        .statusCode())
                .isEqualTo(403);
        String reader = cluster.ok("POST", "serviceaccounts/default/token", "{spec: {}}")
                .at("/status/token")
                .asText();
        cluster.token = "node-narrow:secret";
        cluster.ok("GET", "secrets/login", "");
        assertThat(cluster.send("GET", "secrets/foreign", "").statusCode()).isEqualTo(403);
        assertThat(cluster.send("POST", "nodes", "{metadata: {name: other}}").statusCode())
                .isEqualTo(403);
        assertThat(cluster.send("POST", "serviceaccounts/default/token", "{spec: {}}")
                        .body())
                .contains("only tokens that are bound to one of its pods");
        cluster.token = "root:secret";
        aSessionNeedsTheVerbCreateAndEndsWithIt(reader);
        cluster.ok("DELETE", "pods/narrow", "");
        cluster.await("pods/narrow", "/reason", "NotFound");
        Polling.await(
                "an event", NodeCluster.LIMIT, () -> cluster.events().contains("narrow Started: Started container a"));
    }

    private static void aSessionNeedsTheVerbCreateAndEndsWithIt(String token) throws IOException {
        Kubectl root = cluster.api.kubectl().with("--token=root:secret");
        Kubectl user = cluster.api.kubectl().with("--token=" + token);
        root.ok("create role shell --verb=get --resource=pods,pods/exec");
        root.ok("create rolebinding shell --role=shell --serviceaccount=default:default");
        assertThat(user.run("exec narrow -- true").failed()).contains("cannot create resource \"pods/exec\"");
        root.ok("create rolebinding editor --clusterrole=edit --serviceaccount=default:default");
        try (Kubectl.Started session = user.start("exec narrow -- sh -c", "exec sleep 602")) {
            Supplier<Optional<ProcessHandle>> search = () -> ProcessHandle.current()
                    .descendants()
                    .filter(each -> each.info().commandLine().orElse("").endsWith("/sleep 602"))
                    .findFirst();
            session.program().await("the command", () -> search.get().isPresent());
            ProcessHandle command = search.get().orElseThrow();
            root.ok("delete rolebinding editor");
            Polling.await("the end of the command", NodeCluster.LIMIT, () -> !command.isAlive());
        }
    }

    private static void await(Supplier<String> actual, String expected) {
        if (!Polling.isTrueWithin(NodeCluster.LIMIT, () -> actual.get().equals(expected))) {
            assertThat(actual.get()).isEqualTo(expected);
        }
    }

    /// Returns the first record, or the response code.
    private static String dns(String name, int type) {
        var resolver = new SimpleResolver(
                new InetSocketAddress("127.0.0.1", cluster.api.members().protocolPort(0, "dns")));
        resolver.setTCP(true);
        try {
            Message response = resolver.send(Message.newQuery(
                    Record.newRecord(Name.fromString(name + ".default.svc.cluster.local."), type, DClass.IN)));
            return response.getSection(Section.ANSWER).stream()
                    .map(Record::rdataToString)
                    .findFirst()
                    .orElse(Rcode.string(response.getRcode()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static JsonNode instances(String service) {
        return NodeCluster.yaml(consul("GET", "health/service/" + service + "?passing", ""));
    }

    private static String consul(String method, String path, String body) {
        var uri = URI.create("http://127.0.0.1:" + cluster.api.members().protocolPort(0, "consul") + "/v1/" + path);
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.sendAsync(
                            HttpRequest.newBuilder(uri)
                                    .method(method, HttpRequest.BodyPublishers.ofString(body))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .join()
                    .body();
        }
    }
}
