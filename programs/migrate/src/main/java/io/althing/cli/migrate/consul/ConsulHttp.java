package io.althing.cli.migrate.consul;

import static io.althing.cli.migrate.JsonServer.text;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.stream.JsonReader;
import com.google.protobuf.ByteString;
import io.althing.cli.migrate.JsonServer;
import io.althing.cli.migrate.JsonServer.Reply;
import io.althing.cli.migrate.engine.Items;
import io.althing.cli.migrate.engine.MigrationSource;
import io.althing.cli.migrate.engine.Waits;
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
    record Outcome(List<JsonObject> results, Map<Integer, String> errors) {}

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
                && JsonServer.field(reply.json(), "Config") instanceof JsonObject config
                && !text(config, "Revision").equals("althing");
    }

    /// Checks that the address serves Consul's API and accepts the token, and throws otherwise.
    void requireAccess() throws IOException {
        exchange("catalog/nodes").json();
    }

    /// Returns a resource, or JSON's null if it or its feature does not exist.
    JsonElement get(String path) throws IOException {
        return found(exchange(path));
    }

    /// Returns the token that has a secret, or JSON's null.
    JsonElement tokenWith(String secret) throws IOException {
        return found(exchange("GET", "acl/token/self", new byte[0], Map.of("X-Consul-Token", secret)));
    }

    private static JsonElement found(Reply reply) throws IOException {
        return reply.status() == 404
                        || reply.status() == DISABLED
                        || reply.status() == 403
                                && reply.body().contains("ACL not found")
                                && reply.request().matches(".*/acl/(token|policy|role)/.*")
                ? JsonNull.INSTANCE
                : reply.json();
    }

    List<JsonObject> list(String path) throws IOException {
        return ConsulData.objects(get(path));
    }

    JsonElement send(String method, String path, Object json) throws IOException {
        return exchange(method, path, json.toString().getBytes(StandardCharsets.UTF_8), Map.of())
                .json();
    }

    JsonElement put(String path, ByteString value) throws IOException {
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
    void eachKey(String prefix, String form, Consumer<JsonElement> elements) throws IOException {
        // Old versions hide keys from a weak token without saying so. This call fails for such a token.
        get("acl/policies");
        var response = http.withFailover(() -> http.stream("/v1/kv/" + encoded(prefix) + "?consistent&" + form));
        try (var reader = new JsonReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
            requireUnfiltered(response.headers());
            if (response.statusCode() == 404) {
                return;
            }
            if (response.statusCode() != 200) {
                throw new IOException("Consul responds with " + response.statusCode() + " to a list of its keys");
            }
            reader.beginArray();
            while (reader.hasNext()) {
                elements.accept(JsonParser.parseReader(reader));
            }
        } catch (JsonParseException | IllegalStateException e) {
            throw new IOException("a response of Consul is cut off", e);
        }
    }

    static JsonObject operation(String verb, String key) {
        var operation = new JsonObject();
        operation.addProperty("Verb", verb);
        operation.addProperty("Key", key);
        return operation;
    }

    Outcome transact(List<JsonObject> operations) throws IOException {
        String all =
                operations.stream().map(each -> "{\"KV\":" + each + "}").collect(Collectors.joining(",", "[", "]"));
        Reply reply = exchange("PUT", "txn?consistent", all.getBytes(StandardCharsets.UTF_8), Map.of());
        JsonElement response =
                (reply.status() == 409 ? new Reply(reply.request(), 200, reply.body(), reply.headers()) : reply).json();
        Map<Integer, String> errors = new TreeMap<>();
        ConsulData.objects(JsonServer.field(response, "Errors"))
                .forEach(error -> errors.put(error.get("OpIndex").getAsInt(), text(error, "What")));
        List<JsonObject> results = ConsulData.objects(JsonServer.field(response, "Results")).stream()
                .map(each -> each.getAsJsonObject("KV"))
                .toList();
        results.forEach(entry -> index.accumulateAndGet(entry.get("ModifyIndex").getAsLong(), Math::max));
        return new Outcome(results, errors);
    }

    /// Reads the keys that exist, 64 with each request.
    Map<String, JsonObject> entries(List<String> keys) throws IOException {
        Map<String, JsonObject> found = new HashMap<>();
        Waits.each(Items.split(keys, OPERATIONS_MAX), REQUESTS_MAX, this::existing)
                .forEach(entries -> entries.forEach(entry -> found.put(text(entry, "Key"), entry)));
        return found;
    }

    /// A transaction fails if a key is missing, and names all missing keys. It is then repeated
    /// without them.
    private List<JsonObject> existing(List<String> keys) throws IOException {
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
    List<JsonObject> registrationsOf(String node) throws IOException {
        List<JsonObject> all = new ArrayList<>();
        if (get("catalog/node/" + encoded(node)) instanceof JsonObject found) {
            JsonObject bare = found.getAsJsonObject("Node");
            bare.add("NodeMeta", bare.get("Meta"));
            all.add(bare);
            ConsulData.objects(found.get("Services")).forEach(each -> all.add(with(bare, "Service", each)));
            list("health/node/" + encoded(node)).forEach(each -> all.add(with(bare, "Check", each)));
        }
        return all;
    }

    private static JsonObject with(JsonObject node, String name, JsonObject value) {
        JsonObject registration = node.deepCopy();
        registration.add(name, value);
        return registration;
    }

    @Override
    public void close() {
        http.close();
    }
}
