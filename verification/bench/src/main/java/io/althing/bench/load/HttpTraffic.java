package io.althing.bench.load;

import static io.althing.bench.harness.LoadSetting.CONNECTIONS;
import static io.althing.bench.harness.LoadSetting.KEYS;
import static io.althing.bench.harness.LoadSetting.OUTSTANDING;
import static io.althing.bench.harness.LoadSetting.VALUE_BYTES;

import io.althing.bench.client.BlockingClients;
import io.althing.bench.client.LeanHttpClient;
import io.althing.bench.harness.Turn;
import io.althing.testkit.load.LoadDriver;
import io.althing.testkit.load.LoadDriver.Request;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;

/// Requests of Consul, Nacos, Apollo and Kubernetes, over HTTP/1.1.
public final class HttpTraffic {
    public static final String NAMESPACE = "/api/v1/namespaces/default";
    public static final String CONFIG_MAPS = NAMESPACE + "/configmaps";

    /// The bearer token of kube-apiserver's administrator.
    public static final String KUBERNETES_TOKEN = UUID.randomUUID().toString();

    public static final List<String> APOLLO_APPLICATIONS = names("app-");
    private static final String APOLLO_VALUE = randomText(90);

    /// The items of a released namespace, in the form that both servers return.
    public static final String APOLLO_ITEMS = names("key-").stream()
            .map(key -> "\"" + key + "\":\"" + APOLLO_VALUE + "\"")
            .collect(Collectors.joining(",", "{", "}"));

    private static final int CONFIG_MAPS_OF_CLIENT = 100;

    private HttpTraffic() {}

    private static List<String> names(String prefix) {
        return IntStream.range(0, 10).mapToObj(i -> prefix + i).toList();
    }

    private static String randomText(int length) {
        return HexFormat.of().formatHex(Turn.randomBytes(length / 2));
    }

    private static Request requests(
            Turn turn, String protocol, IntFunction<BlockingClients.Exchange<LeanHttpClient>> exchange)
            throws IOException {
        var clients = new BlockingClients<>(
                        turn, i -> new LeanHttpClient(turn.cluster().port(protocol, i), null, ""))
                .awaitServed(exchange.apply(0));
        return client -> clients.send(client, exchange.apply(client));
    }

    private static void require(String expected, String response) throws IOException {
        if (!response.contains(expected)) {
            throw new IOException("unexpected response: " + response);
        }
    }

    static Request consulPuts(Turn turn) throws IOException {
        return requests(
                turn,
                "consul",
                _ -> http -> require(
                        "true",
                        http.call("PUT", "/v1/kv/key-" + turn.randomKey(), randomText(turn.count(VALUE_BYTES)))));
    }

    /// Each client has one file, because Nacos creates files one at a time. The content is always
    /// new, because a server could skip a write that changes nothing.
    static Request nacosPublications(Turn turn) throws IOException {
        return requests(turn, "nacos", client -> http -> {
            String file = "/nacos/v1/cs/configs?group=bench&dataId=file-" + client;
            require("true", http.call("POST", file + "&content=" + randomText(turn.count(VALUE_BYTES)), ""));
        });
    }

    static Request apolloReads(Turn turn) throws IOException {
        // Apollo's own config service cannot write, so it starts with these releases.
        if (turn.cluster().isAlthing()) {
            release(turn.own(new LeanHttpClient(turn.cluster().port("apollo", 0), null, "")));
        }
        return requests(turn, "apollo", client -> http -> {
            String application = APOLLO_APPLICATIONS.get(client % APOLLO_APPLICATIONS.size());
            require(APOLLO_ITEMS, http.call("GET", "/configs/" + application + "/default/application", ""));
        });
    }

    private static void release(LeanHttpClient http) throws IOException {
        for (String application : APOLLO_APPLICATIONS) {
            String path = "/openapi/v1/envs/default/apps/" + application + "/clusters/default/namespaces/application";
            for (String key : names("key-")) {
                http.call("POST", path + "/items", "{\"key\":\"" + key + "\",\"value\":\"" + APOLLO_VALUE + "\"}");
            }
            http.call("POST", path + "/releases", "{\"releaseTitle\":\"bench\"}");
        }
    }

    static BlockingClients<LeanHttpClient> kubernetes(Turn turn) throws IOException {
        SSLContext tls = LeanHttpClient.trustingAll();
        String token = turn.cluster().isAlthing() ? "" : KUBERNETES_TOKEN;
        return new BlockingClients<>(
                        turn, i -> new LeanHttpClient(turn.cluster().port("kubernetes", i), tls, token))
                .awaitServed(http -> http.call("GET", NAMESPACE, ""));
    }

    /// Writes a ConfigMap of 1 KB. It contains the time, so that each write is a change.
    static void writeConfigMap(LeanHttpClient http, String name, boolean isNew) throws IOException {
        String body = "{\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",\"metadata\":{\"name\":\"" + name
                + "\",\"labels\":{\"app\":\"bench\"}},\"data\":{\"filling\":\"" + "x".repeat(900)
                + "\",\"sent\":\"" + System.nanoTime() + "\"}}";
        http.call(isNew ? "POST" : "PUT", isNew ? CONFIG_MAPS : CONFIG_MAPS + "/" + name, body);
    }

    /// Each client creates its objects, and then replaces them one after the other.
    static Request configMapWrites(Turn turn) throws IOException {
        var clients = kubernetes(turn);
        int[] written = new int[turn.count(OUTSTANDING)];
        return client -> clients.send(client, http -> {
            int number = written[client];
            writeConfigMap(http, "m" + client + "-" + number % CONFIG_MAPS_OF_CLIENT, number < CONFIG_MAPS_OF_CLIENT);
            written[client]++;
        });
    }

    static Request configMapLists(Turn turn) throws IOException {
        var clients = kubernetes(turn);
        LoadDriver.sendAll(
                turn.count(KEYS),
                turn.count(CONNECTIONS),
                (client, number) -> clients.send(client, http -> writeConfigMap(http, "listed-" + number, true)));
        return client -> clients.send(client, http -> http.read(http.begin("GET", CONFIG_MAPS, ""), (_, _) -> {}));
    }
}
