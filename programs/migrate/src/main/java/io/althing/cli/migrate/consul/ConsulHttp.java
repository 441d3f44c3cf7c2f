package io.althing.cli.migrate.consul;

import static io.althing.cli.migrate.JsonServer.text;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.althing.cli.migrate.JsonServer;
import io.althing.cli.migrate.JsonServer.Reply;
import io.althing.cli.migrate.engine.Items;
import io.althing.cli.migrate.engine.MigrationSource;
import io.althing.cli.migrate.engine.Waits;
import io.althing.format.json.JsonDialect;
import io.althing.format.json.JsonTrees;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// The client for Consul's HTTP API, on the source or on the cluster. Thread-safe.
final class ConsulHttp implements AutoCloseable {
    /// The maximum number of concurrent requests.
    static final int REQUESTS_MAX = 16;

    /// The default limits of a transaction are 64 operations and 512 KiB of JSON.
    static final int OPERATIONS_MAX = 64;

    /// The HTTP status with which all ACL calls fail while ACLs are disabled.
    private static final int DISABLED = 401;

    private final JsonServer http;
    private final AtomicLong index = new AtomicLong();

    /// The outcome of a transaction.
    ///
    /// @param errors the messages of the failed operations, by their positions
    record Outcome(List<ObjectNode> results, Map<Integer, String> errors) {}

    ConsulHttp(JsonServer http, String token) {
        this.http = http;
        http.setHeader("X-Consul-Token", token);
    }

    static String encoded(String part) {
        return JsonServer.encoded(part).replace("%2F", "/");
    }

    /// Returns the greatest index that a response has had.
    long index() {
        return index.get();
    }

    private Reply exchange(String method, String path, byte[] body, Map<String, String> headers) throws IOException {
        return http.withFailover(() -> {
            Reply reply = http.send(http.current(), method, "/v1/" + path, body, headers);
            requireUnfiltered(reply.headers());
            return reply.status() >= 500 ? reply.accepted() : reply;
        });
    }

    private Reply exchange(String path) throws IOException {
        return exchange("GET", path, new byte[0], Map.of());
    }

    private static void requireUnfiltered(HttpHeaders headers) throws IOException {
        if (headers.allValues("X-Consul-Results-Filtered-By-ACLs").contains("true")) {
            throw new IOException(
                    "Consul leaves out what the token may not read: give a management token in $ALTHING_FROM_PASSWORD");
        }
    }

    boolean hasAcls() throws IOException {
        return exchange("acl/policies").status() != DISABLED;
    }

    /// Returns whether the server identifies itself as something other than Althing. Returns false
    /// if the token may not read that information.
    boolean isOtherThanAlthing() throws IOException {
        Reply reply = exchange("agent/self");
        return reply.status() == 200
                && JsonServer.field(reply.json(), "Config") instanceof ObjectNode config
                && !text(config, "Revision").equals("althing");
    }

    /// Checks that the address serves Consul's API and accepts the token, and throws otherwise.
    void requireAccess() throws IOException {
        exchange("catalog/nodes").json();
    }

    /// Returns a resource, or JSON's null if it or its feature does not exist.
    JsonNode get(String path) throws IOException {
        return found(exchange(path));
    }

    /// Returns the token that has a secret, or JSON's null.
    JsonNode tokenWith(String secret) throws IOException {
        return found(exchange("GET", "acl/token/self", new byte[0], Map.of("X-Consul-Token", secret)));
    }

    private static JsonNode found(Reply reply) throws IOException {
        return reply.status() == 404
                        || reply.status() == DISABLED
                        || reply.status() == 403
                                && reply.body().contains("ACL not found")
                                && reply.request().matches(".*/acl/(token|policy|role)/.*")
                ? NullNode.instance
                : reply.json();
    }

    List<ObjectNode> list(String path) throws IOException {
        return ConsulData.objects(get(path));
    }

    JsonNode send(String method, String path, Object json) throws IOException {
        String body = json instanceof String text ? text : JsonTrees.write(json);
        return exchange(method, path, body.getBytes(StandardCharsets.UTF_8), Map.of())
                .json();
    }

    JsonNode put(String path, ByteString value) throws IOException {
        return exchange("PUT", path, value.toByteArray(), Map.of()).json();
    }

    /// Returns the index of the last change of any key. Consul reports it for a missing key.
    long lastChange() throws IOException {
        long last = exchange("kv/" + MigrationSource.OWN_NAME + "/missing?consistent")
                .headers()
                .firstValueAsLong("X-Consul-Index")
                .orElseThrow(() -> new IOException("the source does not respond as Consul does: check --from"));
        index.accumulateAndGet(last, Math::max);
        return last;
    }

    /// Forgets the index, which may be that of a Consul from before a restore.
    void forgetIndex() {
        index.set(0);
    }

    /// Lists keys, and passes each element on while the response arrives.
    ///
    /// @param form `keys` for the names, or `recurse` for the entries
    void eachKey(String prefix, String form, Consumer<JsonNode> elements) throws IOException {
        // Old versions hide keys from a weak token without saying so. This call fails for such a token.
        get("acl/policies");
        var response = http.withFailover(() -> http.stream("/v1/kv/" + encoded(prefix) + "?consistent&" + form));
        try (var body = new InputStreamReader(response.body(), StandardCharsets.UTF_8);
                var reader = JsonDialect.STRICT.tokens(body)) {
            requireUnfiltered(response.headers());
            if (response.statusCode() == 404) {
                return;
            }
            if (response.statusCode() != 200) {
                throw new IOException("Consul responds with " + response.statusCode() + " to a list of its keys");
            }
            if (reader.nextToken() != JsonToken.START_ARRAY) {
                throw new IOException("Consul does not respond with a list of its keys");
            }
            while (reader.nextToken() != JsonToken.END_ARRAY) {
                elements.accept(JsonDialect.value(reader));
            }
        } catch (JacksonException | IllegalStateException e) {
            throw new IOException("a response of Consul is cut off", e);
        }
    }

    static ObjectNode operation(String verb, String key) {
        return JsonTrees.object().put("Verb", verb).put("Key", key);
    }

    Outcome transact(List<ObjectNode> operations) throws IOException {
        String all = operations.stream()
                .map(each -> "{\"KV\":" + JsonTrees.write(each) + "}")
                .collect(Collectors.joining(",", "[", "]"));
        Reply reply = exchange("PUT", "txn?consistent", all.getBytes(StandardCharsets.UTF_8), Map.of());
        JsonNode response =
                (reply.status() == 409 ? new Reply(reply.request(), 200, reply.body(), reply.headers()) : reply).json();
        Map<Integer, String> errors = new TreeMap<>();
        ConsulData.objects(JsonServer.field(response, "Errors"))
                .forEach(error -> errors.put((int) JsonTrees.asLong(error.get("OpIndex")), text(error, "What")));
        List<ObjectNode> results = ConsulData.objects(JsonServer.field(response, "Results")).stream()
                .map(each -> JsonTrees.asObject(each.get("KV")))
                .toList();
        results.forEach(entry -> index.accumulateAndGet(JsonTrees.asLong(entry.get("ModifyIndex")), Math::max));
        return new Outcome(results, errors);
    }

    /// Reads the keys that exist, 64 with each request.
    Map<String, ObjectNode> entries(List<String> keys) throws IOException {
        Map<String, ObjectNode> found = new HashMap<>();
        Waits.each(Items.split(keys, OPERATIONS_MAX), REQUESTS_MAX, this::existing)
                .forEach(entries -> entries.forEach(entry -> found.put(text(entry, "Key"), entry)));
        return found;
    }

    /// A transaction fails if a key is missing, and names all missing keys. It is then repeated
    /// without them.
    private List<ObjectNode> existing(List<String> keys) throws IOException {
        List<String> rest = new ArrayList<>(keys);
        while (!rest.isEmpty()) {
            Outcome outcome =
                    transact(rest.stream().map(key -> operation("get", key)).toList());
            if (outcome.errors().isEmpty()) {
                return outcome.results();
            }
            for (var error : List.copyOf(outcome.errors().entrySet()).reversed()) {
                if (!error.getValue().contains("doesn't exist")) {
                    throw new IOException("Consul has refused a read: " + error.getValue());
                }
                rest.remove((int) error.getKey());
            }
        }
        return List.of();
    }

    /// Returns the registrations of a node: one for the node itself, and one for each of its
    /// services and checks. The list is empty if the node does not exist.
    List<ObjectNode> registrationsOf(String node) throws IOException {
        List<ObjectNode> all = new ArrayList<>();
        String segment = JsonServer.encoded(node);
        if (get("catalog/node/" + segment) instanceof ObjectNode found) {
            ObjectNode bare = JsonTrees.asObject(found.get("Node"));
            bare.set("NodeMeta", bare.get("Meta"));
            all.add(bare);
            ConsulData.objects(found.get("Services")).forEach(each -> all.add(with(bare, "Service", each)));
            list("health/node/" + segment).forEach(each -> all.add(with(bare, "Check", each)));
        }
        return all;
    }

    private static ObjectNode with(ObjectNode node, String name, ObjectNode value) {
        ObjectNode registration = node.deepCopy();
        registration.set(name, value);
        return registration;
    }

    @Override
    public void close() {
        http.close();
    }
}
