package io.althing.compatibility.kubernetes.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.store.data.Digests;
import io.althing.testkit.FreePorts;
import io.althing.testkit.process.Polling;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.Scanner;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Lets hostile containers attack a cluster without authentication, and the pods of another team.
@Tag("extended")
class PodConfinementTest {
    /// Serves the pod's host name at port 80, and passes connections to port 81 on to the pod's API.
    private static final String SERVER = "hostname >/index.html; httpd;"
            + " exec nc -ll -p 81 -e nc $KUBERNETES_SERVICE_HOST $KUBERNETES_SERVICE_PORT";

    private static final String SECRETS = "/api/v1/namespaces/default/secrets";

    private static Path archives;

    @TempDir
    private Path folder;

    @AutoClose
    private NodeCluster cluster;

    @BeforeAll
    static void buildImage(@TempDir Path temporary) throws IOException {
        NodeCluster.containerEnvironment();
        archives = Files.createDirectory(temporary.resolve("archives"));
        new TestImage(temporary).layer(TestImage.busyboxFiles(temporary)).archive(archives.resolve("box.tar"), "box:1");
    }

    private void start(String... memberFlags) {
        cluster = new NodeCluster(folder, 1, memberFlags);
        cluster.token = "root:secret";
        List.of("user add root:secret", "user grant-role root root")
                .forEach(each -> cluster.api.ctl(each).ok());
    }

    private void startNode() throws IOException {
        Path token = Files.writeString(folder.resolve("token"), cluster.token);
        cluster.startContainerNode("a", "--image-dir " + archives + " --token-file " + token);
    }

    private void createPod(String namespace, String name, String script) {
        cluster.ok("POST", "/api/v1/namespaces/" + namespace + "/pods", """
            metadata: {name: %s, labels: {app: %1$s}}
            spec:
              restartPolicy: Never
              terminationGracePeriodSeconds: 0
              containers: [{name: main, image: 'box:1', command: [sh, -c, 'exec 2>&1; %s']}]
            """.formatted(name, script));
    }

    /// Runs a script in a new pod, and returns its output.
    private String run(String namespace, String name, String script) {
        String path = "/api/v1/namespaces/" + namespace + "/pods/" + name;
        createPod(namespace, name, script + "; true");
        cluster.await(path, "/status/phase", "Succeeded");
        return cluster.send("GET", path + "/log", "").body().strip();
    }

    /// Creates a Service whose ports 8080 and 8081 lead to the ports of [#SERVER], and returns its address.
    private String createService(String namespace, String name) {
        return cluster.ok("POST", "/api/v1/namespaces/" + namespace + "/services", """
                    metadata: {name: %s}
                    spec:
                      selector: {app: %1$s}
                      ports: [{name: web, port: 8080, targetPort: 80}, {name: api, port: 8081, targetPort: 81}]
                    """.formatted(name))
                .at("/spec/clusterIP")
                .asText();
    }

    /// Starts a pod with [#SERVER] behind a Service of the same name, and returns the Service's address.
    private String serve(String namespace, String name) {
        String address = createService(namespace, name);
        createPod(namespace, name, SERVER);
        awaitResponse(address, name);
        return address;
    }

    private static void awaitResponse(String service, String text) {
        Polling.await(
                "a response with " + text,
                NodeCluster.LIMIT,
                () -> NodeCluster.fetch(service, 8080).contains(text));
    }

    /// Adds an endpoint of the caller's choice to the port 8080 of a Service.
    private void addEndpoint(String namespace, String service, String address, int port) {
        cluster.ok("POST", "/apis/discovery.k8s.io/v1/namespaces/" + namespace + "/endpointslices", """
                metadata: {name: %s, labels: {kubernetes.io/service-name: %1$s}}
                addressType: IPv4
                ports: [{name: web, port: %d}]
                endpoints: [{addresses: [%s]}]
                """.formatted(
                        service, port, address));
    }

    /// Sends requests on one connection that the pod behind a Service opens to the API.
    ///
    /// @param requests each has a path, followed by lines with headers
    /// @return the status codes
    private static List<String> statusesVia(String service, String... requests)
            throws IOException, GeneralSecurityException {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        try (Socket socket = tls.getSocketFactory().createSocket(service, 8081);
                var responses = new Scanner(socket.getInputStream(), UTF_8)) {
            socket.setSoTimeout((int) NodeCluster.LIMIT.toMillis());
            for (String request : requests) {
                String lines = (request + "\n").replaceFirst("\n", " HTTP/1.1\nHost: kubernetes\n");
                socket.getOutputStream()
                        .write(("GET " + lines + "\n").replace("\n", "\r\n").getBytes(UTF_8));
            }
            return responses
                    .findAll("HTTP/1.1 (\\d{3})")
                    .limit(requests.length)
                    .map(each -> each.group(1))
                    .toList();
        }
    }

    private String tokenOf(String account) {
        return cluster.ok("POST", "serviceaccounts/" + account + "/token", "{spec: {}}")
                .at("/status/token")
                .asText();
    }

    /// Signs a token for another subject. Anyone can do that while authentication is off.
    private static String forged(String token, String subject) {
        String[] parts = token.split("\\.", -1);
        Base64.Encoder encoder = Base64.getUrlEncoder().withoutPadding();
        JsonNode claims =
                ObjectJson.parseObject(Base64.getUrlDecoder().decode(parts[1])).put("sub", subject);
        String signed = parts[0] + "." + encoder.encodeToString(ObjectJson.bytes(claims));
        byte[] signature =
                Digests.hmac("HmacSHA256", "kubernetes.".getBytes(UTF_8)).doFinal(signed.getBytes(UTF_8));
        return signed + "." + encoder.encodeToString(signature);
    }

    @Test
    void withoutAuthenticationAPodHasOnlyTheRightsOfItsAccount() throws Exception {
        start();
        startNode();
        cluster.ok("POST", "serviceaccounts", "{metadata: {name: strong}}");
        for (String binding : List.of("default view", "strong admin")) {
            cluster.ok("POST", "/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings", """
                    metadata: {name: %s}
                    subjects: [{kind: ServiceAccount, name: %1$s}]
                    roleRef: {kind: ClusterRole, name: %s}
                    """.formatted(
                            (Object[]) binding.split(" ")));
        }
        String relay = serve("default", "relay");
        String own = tokenOf("default");
        String bearer = "\nAuthorization: Bearer ";

        assertThat(statusesVia(
                        relay,
                        "/version",
                        "/api/v1/namespaces/default/pods" + bearer + own,
                        SECRETS + bearer + own,
                        SECRETS + bearer + own + "\nImpersonate-User: root"))
                .containsExactly("200", "200", "403", "403");
        assertThat(statusesVia(
                        relay,
                        SECRETS,
                        SECRETS + bearer + "false",
                        SECRETS + bearer + "root:secret",
                        SECRETS + bearer + own + "x",
                        SECRETS + bearer + forged(own, "root"),
                        SECRETS + bearer + forged(own, "system:anonymous"),
                        SECRETS + bearer + tokenOf("strong"),
                        SECRETS + "\nAlthing-Pod-Account: system:serviceaccount:default:strong",
                        SECRETS + bearer + tokenOf("strong")))
                .hasSize(9)
                .containsOnly("401");
    }

    /// The page with the metrics stands for all ports, so that the test exposes no data to the network.
    @Test
    void theMachineOfAMemberIsClosedUntilAuthenticationIsOn() throws IOException {
        List<String> addresses = NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(each -> each instanceof Inet4Address && !each.isLoopbackAddress() && !each.isLinkLocalAddress())
                .map(InetAddress::getHostAddress)
                .toList();
        assumeTrue(!addresses.isEmpty(), "this machine has only loopback addresses");
        int port = FreePorts.take(1).getFirst();
        start("--listen-metrics-urls=http://0.0.0.0:" + port);
        startNode();
        String service = createService("default", "trick");
        addEndpoint("default", "trick", addresses.getFirst(), port);
        awaitResponse(service, "HTTP/");
        String direct = "wget -S -O- http://" + addresses.getFirst() + ":" + port + "/livez";
        String proxied = "wget -S -O- http://" + service + ":8080/livez";

        assertThat(run("default", "early", direct + "; " + proxied)).doesNotContain("HTTP/");

        cluster.api.ctl("auth enable").ok();
        assertThat(run("default", "late", "until " + direct + " && " + proxied + "; do sleep 0.2; done"))
                .contains("200 OK");
    }

    @Test
    void aPodReachesAnotherTeamOnlyWhereRootSharesAService() throws IOException {
        start();
        List.of("team add shop", "team add bank", "auth enable")
                .forEach(each -> cluster.api.ctl(each).ok());
        startNode();
        String thief = createService("shop", "thief");
        StringBuilder script = new StringBuilder();
        for (String namespace : List.of("bank", "default", "shop")) {
            String service = serve(namespace, namespace);
            String pod = cluster.await(
                            "/api/v1/namespaces/" + namespace + "/pods/" + namespace, "/status/phase", "Running")
                    .at("/status/podIP")
                    .asText();
            if (namespace.equals("bank")) {
                addEndpoint("shop", "thief", pod, 80);
            }
            script.append("wget -qO- http://%s/; wget -qO- http://%s:8080/; ".formatted(pod, service));
        }
        script.append("wget -qO- http://" + thief + ":8080/");

        assertThat(run("shop", "client", script.toString()).lines().filter(each -> !each.startsWith("wget")))
                .containsExactly("default", "default", "shop", "shop");
        assertThat(run("default", "client", script.toString()).lines().filter(each -> !each.startsWith("wget")))
                .containsExactly("bank", "bank", "default", "default", "shop", "shop");

        cluster.ok("POST", "/api/v1/namespaces/bank/services", """
            {metadata: {name: direct}, spec: {clusterIP: None, selector: {app: bank}, ports: [{port: 80}]}}""");
        for (String name : List.of("bank", "direct")) {
            cluster.ok("POST", "services", """
                {metadata: {name: %s}, spec: {type: ExternalName, externalName: %1$s.bank.svc.cluster.local}}
                """.formatted(name));
        }
        String shared = "for to in bank.default:8080 direct.default; do"
                + " until wget -qO- http://$to/ 2>/dev/null; do sleep 0.2; done; done";
        assertThat(run("shop", "guest", shared).lines()).containsExactly("bank", "bank");
    }
}
