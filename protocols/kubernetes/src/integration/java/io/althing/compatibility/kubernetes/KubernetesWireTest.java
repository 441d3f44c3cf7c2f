package io.althing.compatibility.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What no command of `kubectl` shows.
@Tag("extended")
class KubernetesWireTest {
    /// Leaves out the object that a controller adds to each namespace.
    private static final String OWN = "fieldSelector=metadata.name!=kube-root-ca.crt";

    private final KubernetesCluster cluster = KubernetesCluster.shared();
    private final String namespace = cluster.newNamespace();
    private final String maps = "/api/v1/namespaces/" + namespace + "/configmaps";

    private static JsonNode json(String text) {
        return ObjectJson.parse(text.getBytes(UTF_8));
    }

    private JsonNode get(String path, String... headers) {
        return json(cluster.send(0, "GET", path, "", headers).body());
    }

    private long create(String name, String value) {
        var response = cluster.send(
                0,
                "POST",
                maps,
                "metadata: {name: %s}\ndata: {a: %s}".formatted(name, value),
                "Content-Type",
                "application/yaml");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
        return Metadata.revision(json(response.body()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        404 | GET    | /nothing                                      |
        404 | GET    | /apis/nothing/v1/things                       |
        404 | GET    | /api/v1/namespaces/default/nodes              |
        404 | GET    | /api/v1/configmaps/a                          |
        404 | GET    | ~/a/status                                    |
        405 | PUT    | ~                                             | {}
        405 | DELETE | /api/v1/configmaps                            |
        405 | DELETE | /apis/althing.io/v1/locks/a                   |
        400 | GET    | ~?limit=many                                  |
        400 | GET    | ~?labelSelector=a%20b                         |
        400 | GET    | ~?fieldSelector=data.a=b                      |
        400 | GET    | ~?continue=nonsense                           |
        400 | GET    | ~/a%2Fb                                       |
        400 | POST   | ~                                             | {
        400 | POST   | ~                                             | {"metadata":{"name":"a","namespace":"default"}}
        400 | POST   | ~ | {"kind":"Secret","apiVersion":"v1","metadata":{"name":"a"}}
        400 | POST   | ~?fieldValidation=Strict                      | {"metadata":{"name":"a","name":"b"}}
        400 | PUT    | ~/a                                           | {"metadata":{"name":"b"}}
        415 | PATCH  | ~/a                                           | {}
        422 | POST   | ~?dryRun=Some                                 | {"metadata":{"name":"a"}}
        422 | GET    | ~?resourceVersionMatch=Exact                  |
        422 | GET    | ~?watch=1&sendInitialEvents=true              |
        """)
    void aWrongRequestGetsAStatus(int code, String method, String path, @Nullable String body) {
        HttpResponse<String> response = cluster.send(0, method, path.replace("~", maps), body == null ? "" : body);

        assertThat(response.statusCode()).as(response.body()).isEqualTo(code);
        assertThat(json(response.body()).path("kind").asText()).isEqualTo("Status");
    }

    @Test
    void theHeaderAcceptChoosesTheForm() {
        create("a", "value");
        String metadata =
                "application/vnd.kubernetes.protobuf,application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";

        assertThat(get(maps, "Accept", metadata).at("/items/0").fieldNames())
                .toIterable()
                .containsExactly("kind", "apiVersion", "metadata");
        assertThat(get(maps, "Accept", "application/vnd.kubernetes.protobuf")
                        .path("code")
                        .asInt())
                .isEqualTo(406);
        assertThat(get("/apis/apps").at("/preferredVersion/groupVersion").asText())
                .isEqualTo("apps/v1");
        assertThat(get("/apis/apps/v1").findValuesAsText("name")).contains("deployments", "deployments/scale");

        String aggregated = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
        String tag = cluster.send(0, "GET", "/api", "", "Accept", aggregated)
                .headers()
                .firstValue("ETag")
                .orElseThrow();
        assertThat(cluster.send(0, "GET", "/api", "", "Accept", aggregated, "If-None-Match", tag)
                        .statusCode())
                .isEqualTo(304);
    }

    @Test
    void aLongListIsSentInParts() {
        for (int i = 0; i < 8; i++) {
            create("large-" + i, "x".repeat(300_000));
        }
        HttpResponse<String> response = cluster.send(0, "GET", maps + "?limit=7&" + OWN, "");

        assertThat(response.headers().firstValue("Transfer-Encoding")).contains("chunked");
        JsonNode list = json(response.body());
        assertThat(list.path("items")).hasSize(7);
        assertThat(get(maps + "?continue=" + list.at("/metadata/continue").asText())
                        .at("/items/0/metadata/name")
                        .asText())
                .isEqualTo("large-7");
    }

    @Test
    void aWatchEndsAtItsTimeoutWithABookmark() {
        long revision = create("a", "value");
        create("b", "value");

        try (Stream<String> lines = cluster.lines(
                0,
                maps + "?" + OWN + "&watch=1&timeoutSeconds=1&allowWatchBookmarks=true&resourceVersion=" + revision)) {
            assertThat(lines.map(line -> json(line).path("type").asText() + " "
                            + Metadata.name(json(line).path("object"))))
                    .startsWith("ADDED b")
                    .isSubsetOf("ADDED b", "BOOKMARK ");
        }
    }

    @Test
    void aWatchEndsAtTheStopOfItsMemberWithABookmark() {
        try (var own = new KubernetesCluster(1, "--kubernetes-controllers=none");
                Stream<String> lines = own.lines(0, "/api/v1/pods?watch=1&allowWatchBookmarks=true")) {
            own.members().stop(0);

            assertThat(lines).last().asString().contains("BOOKMARK");
        }
    }

    @Test
    void aWebSocketGetsOneMessageForEachEvent() throws InterruptedException {
        create("a", "value");
        var messages = new LinkedBlockingQueue<String>();
        var listener = new WebSocket.Listener() {
            @Override
            public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean isLast) {
                messages.add(Metadata.name(json(data.toString()).path("object")));
                socket.request(1);
                return null;
            }

            @Override
            public @Nullable CompletionStage<?> onPong(WebSocket socket, ByteBuffer data) {
                messages.add("pong");
                socket.request(1);
                return null;
            }

            @Override
            public @Nullable CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
                messages.add("closed " + code);
                return null;
            }
        };
        try (var http = HttpClient.newHttpClient()) {
            WebSocket socket = http.newWebSocketBuilder()
                    .buildAsync(
                            URI.create(cluster.url(0).toString().replace("http", "ws") + maps + "?watch=true&" + OWN),
                            listener)
                    .join();
            assertThat(messages.poll(60, TimeUnit.SECONDS)).isEqualTo("a");
            socket.sendPing(ByteBuffer.allocate(1)).join();
            assertThat(messages.poll(60, TimeUnit.SECONDS)).isEqualTo("pong");
            create("b", "value");
            assertThat(messages.poll(60, TimeUnit.SECONDS)).isEqualTo("b");
            socket.sendClose(WebSocket.NORMAL_CLOSURE, "").join();
            assertThat(messages.poll(60, TimeUnit.SECONDS)).isEqualTo("closed 1000");
        }
    }

    @Test
    void fabric8WatchesOverTls() throws InterruptedException {
        var events = new LinkedBlockingQueue<String>();
        try (var _ = cluster.client()
                .configMaps()
                .inNamespace(namespace)
                .withName("a")
                .watch(new Watcher<ConfigMap>() {
                    @Override
                    public void eventReceived(Action action, ConfigMap map) {
                        events.add(action + " " + map.getData());
                    }

                    @Override
                    public void onClose(WatcherException cause) {
                        events.add(cause.toString());
                    }
                })) {
            create("a", "value");

            assertThat(events.poll(60, TimeUnit.SECONDS)).isEqualTo("ADDED {a=value}");
        }
    }
}
