package io.althing.example.demo.client;

import io.althing.example.demo.scene.RolloutScene;
import io.althing.example.demo.scene.Waiting;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Applies manifests as `kubectl apply --server-side` does, and sends requests to their node port.
public final class KubernetesWebTier implements RolloutScene.WebTier {
    private static final int RESPONSE_MILLIS_MAX = 60_000;
    private static final String SERVICE = """
            apiVersion: v1
            kind: Service
            metadata: {name: web}
            spec:
              type: NodePort
              selector: {app: web}
              ports: [{port: 8080}]
            """;

    @SuppressWarnings("InlineFormatString") // The script is too long to be inline.
    private static final String DEPLOYMENT = """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: web}
            spec:
              replicas: 3
              revisionHistoryLimit: 2
              selector: {matchLabels: {app: web}}
              template:
                metadata: {labels: {app: web}}
                spec:
                  containers:
                    - name: web
                      image: web:%d
                      command: ['%s', -Xint, -Xmx16m, -XX:+UseSerialGC, -XX:-UsePerfData, -cp, '%s', %s]
                      args: [$(POD_IP), $(PORT), '%1$d']
                      ports: [{containerPort: 8080}]
                      readinessProbe: {tcpSocket: {port: 8080}, timeoutSeconds: 10}
            """;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<String> members;
    private int attempts;
    private int nodePort;

    public KubernetesWebTier(List<String> members) {
        this.members = members;
    }

    @Override
    public void deploy(int version) throws Exception {
        Matcher port = Pattern.compile("\"nodePort\":(\\d+)").matcher(apply("api/v1", "services", SERVICE));
        nodePort = Integer.parseInt(port.results().findFirst().orElseThrow().group(1));
        Path jar = Path.of(WebProcess.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        apply(
                "apis/apps/v1",
                "deployments",
                DEPLOYMENT.formatted(version, quoted(java), quoted(jar), WebProcess.class.getName()));
    }

    private static String quoted(Path path) {
        return path.toString().replace("'", "''").replace("$", "$$");
    }

    /// Applies a manifest and returns the response. After a failure, the next call goes to another
    /// member.
    private String apply(String group, String plural, String manifest) throws IOException, InterruptedException {
        String member = members.get(attempts++ % members.size());
        var request = HttpRequest.newBuilder(
                        URI.create("http://%s/%s/namespaces/default/%s/web?fieldManager=demo&force=true"
                                .formatted(member, group, plural)))
                .header("Content-Type", "application/apply-patch+yaml")
                .timeout(Waiting.CALL_LIMIT)
                .method("PATCH", HttpRequest.BodyPublishers.ofString(manifest));
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() >= 300) {
            throw new IOException(response.body());
        }
        attempts--;
        return response.body();
    }

    /// Sends one request over a plain socket, because the JDK's HTTP clients would retry a failed
    /// request and hide the failure.
    @Override
    @SuppressWarnings("AddressSelection") // The host is a literal loopback address.
    public int request() throws IOException {
        try (var socket = new Socket("127.0.0.1", nodePort)) {
            socket.setSoTimeout(RESPONSE_MILLIS_MAX);
            socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return Integer.parseInt(response.substring(response.lastIndexOf('\n') + 1));
        } catch (NumberFormatException e) {
            throw new IOException("the response has no version", e);
        }
    }
}
