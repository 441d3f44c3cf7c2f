package io.althing.cli.migrate.consul;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.stream.JsonReader;
import com.google.protobuf.ByteString;
import io.althing.cli.migrate.JsonServer;
import io.althing.cli.migrate.consul.QueryConnections.Response;
import io.althing.cli.migrate.live.Items;
import io.althing.cli.migrate.live.MigrationSource;
import io.althing.cli.migrate.live.Waits;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Sends requests to one of Consul's servers, and to the next one after a failure. It prefers the
/// leader, for which it searches in the background. Thread-safe.
final class ConsulServers implements AutoCloseable {
    /// The maximum number of concurrent requests, besides blocking queries.
    static final int REQUESTS_MAX = 16;

    /// The default limits of a transaction are 64 operations and 512 KiB of JSON.
    static final int OPERATIONS_MAX = 64;

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration BLOCKING_TIMEOUT = Duration.ofMinutes(4);
    private static final Duration AVOIDED = Duration.ofSeconds(30);
    private static final Duration LEADER_SEARCH = Duration.ofSeconds(5);
    private static final String NOT_CONSUL = "the source does not respond as Consul does: check --from";

    private final HttpClient client;
    private final List<URI> addresses;
    private final List<QueryConnections> queries;
    private final String token;
    private final AtomicInteger current = new AtomicInteger();
    private final Map<Integer, Long> failedNanos = new ConcurrentHashMap<>();
    private final AtomicLong index = new AtomicLong();
    private final AtomicLong searchedNanos = new AtomicLong(System.nanoTime() - LEADER_SEARCH.toNanos());

    /// The entries or names below a prefix, which are parsed while they arrive.
    ///
    /// @param reader null if there is no such key
    record Listing(long index, @Nullable JsonReader reader) implements AutoCloseable {
        @Nullable
        JsonElement next() throws IOException {
            try {
                return reader != null && reader.hasNext() ? JsonParser.parseReader(reader) : null;
            } catch (JsonParseException e) {
                throw new IOException("a response of Consul is cut off", e);
            }
        }

        /// Returns the next name of a query with `keys`, or null at the end.
        @Nullable
        String nextName() throws IOException {
            return reader != null && reader.hasNext() ? reader.nextString() : null;
        }

        /// Returns the next entry without its value, or null at the end.
        @Nullable
        Head nextHead() throws IOException {
            if (reader == null || !reader.hasNext()) {
                return null;
            }
            String key = "";
            long modifyIndex = 0;
            boolean isLocked = false;
            reader.beginObject();
            while (reader.hasNext()) {
                switch (reader.nextName()) {
                    case "Key" -> key = reader.nextString();
                    case "ModifyIndex" -> modifyIndex = reader.nextLong();
                    case "Session" -> isLocked = !reader.nextString().isEmpty();
                    default -> reader.skipValue();
                }
            }
            reader.endObject();
            return new Head(key, modifyIndex, isLocked);
        }

        void skipRest() throws IOException {
            while (reader != null && reader.hasNext()) {
                reader.skipValue();
            }
        }

        @Override
        public void close() throws IOException {
            if (reader != null) {
                // Read to the end if it is near, so that the connection can be used again.
                try (JsonReader closed = reader) {
                    if (!closed.hasNext()) {
                        closed.endArray();
                        var _ = closed.peek();
                    }
                }
            }
        }
    }

    /// A key, the index of its last change, and whether a session holds it.
    record Head(String key, long index, boolean isLocked) {}

    /// The outcome of a transaction.
    ///
    /// @param errors the messages of the failed operations, by their positions
    record Outcome(List<JsonObject> results, Map<Integer, String> errors) {}

    ConsulServers(HttpClient client, List<URI> addresses, String token) {
        this.client = client;
        this.addresses = addresses;
        this.queries = addresses.stream()
                .map(each -> new QueryConnections(
                        each, client.sslContext(), client.connectTimeout().orElse(TIMEOUT), token))
                .toList();
        this.token = token;
    }

    /// Returns the greatest index that a response has had.
    long index() {
        return index.get();
    }

    /// Returns the number of the server that gets the next request.
    int current() {
        long last = searchedNanos.get();
        if (size() > 1
                && Waits.hasPassed(LEADER_SEARCH, last)
                && searchedNanos.compareAndSet(last, System.nanoTime())) {
            IntStream.range(0, size()).forEach(server -> Thread.startVirtualThread(() -> useIfLeader(server)));
        }
        return current.get();
    }

    /// Any other server forwards writes and consistent reads to the leader, and decodes and encodes
    /// each response once more.
    private void useIfLeader(int server) {
        try {
            JsonElement self = parsed(send(server, "GET", "agent/self", ByteString.EMPTY, Set.of(403, 404)));
            if (JsonServer.text(JsonServer.field(JsonServer.field(self, "Stats"), "consul"), "leader")
                    .equals("true")) {
                current.set(server);
            }
        } catch (IOException _) {
            // The next requests avoid this server.
        }
    }

    int size() {
        return addresses.size();
    }

    /// Returns how many small requests may run at once if Consul allows so many blocking queries.
    /// Each one waits for the leader's majority, and they share these waits.
    int requestsBeside(int blockingQueries) {
        return Math.clamp(blockingQueries / size() / 8, REQUESTS_MAX, 4 * REQUESTS_MAX);
    }

    /// Deletes one of the follower's own keys, which costs less than a transaction.
    void deleteOwn(String key) throws IOException {
        parsed(send("DELETE", "kv/" + ConsulHttp.encoded(key), ByteString.EMPTY, Set.of()));
    }

    /// Returns the server for a blocking query. The queries are spread over the servers that have
    /// not failed recently, because each server limits its connections.
    int serverOf(String key) {
        int first = Math.floorMod(key.hashCode(), size());
        for (int i = 0; i < size(); i++) {
            int server = (first + i) % size();
            if (!(failedNanos.get(server) instanceof Long failed) || Waits.hasPassed(AVOIDED, failed)) {
                return server;
            }
        }
        return current();
    }

    /// Sends the next requests to other servers.
    void avoid(int server) {
        failedNanos.put(server, System.nanoTime());
        current.compareAndSet(server, (server + 1) % size());
    }

    private Response send(String method, String path, ByteString body, Set<Integer> expected) throws IOException {
        return send(current(), method, path, body, expected);
    }

    private Response send(int server, String method, String path, ByteString body, Set<Integer> expected)
            throws IOException {
        URI address = addresses.get(server);
        try {
            Response response =
                    method.equals("GET") || body.isEmpty() && path.startsWith("kv/" + MigrationSource.OWN_NAME)
                            ? queries.get(server)
                                    .send(method, "/v1/" + path, path.contains("&index=") ? BLOCKING_TIMEOUT : TIMEOUT)
                            : sendBody(method, URI.create(address + "/v1/" + path), body);
            boolean isFiltered = "true".equals(response.headers().get("x-consul-results-filtered-by-acls"));
            if (isFiltered || response.status() != 200 && !expected.contains(response.status())) {
                String advice = isFiltered || response.status() == 403
                        ? "; give a management token in $ALTHING_FROM_PASSWORD"
                        : "";
                try (InputStream in = response.body()) {
                    String text = isFiltered
                            ? "some results are hidden"
                            : new String(in.readNBytes(300), StandardCharsets.UTF_8).strip();
                    throw new IOException("status " + response.status() + ": " + text + advice);
                }
            }
            index.accumulateAndGet(indexOf(response), Math::max);
            return response;
        } catch (IOException e) {
            if (!Thread.currentThread().isInterrupted()) {
                avoid(server);
            }
            throw new IOException(
                    "Consul at " + address + ": " + Objects.requireNonNullElse(e.getMessage(), "no connection"), e);
        } catch (InterruptedException _) {
            throw Waits.interrupted();
        }
    }

    private Response sendBody(String method, URI uri, ByteString body) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(uri)
                .timeout(TIMEOUT)
                .method(
                        method,
                        body.isEmpty()
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofByteArray(body.toByteArray()));
        if (!token.isEmpty()) {
            request.header("X-Consul-Token", token);
        }
        var response = client.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
        Map<String, String> headers = new TreeMap<>();
        response.headers()
                .map()
                .forEach((name, values) -> headers.put(name.toLowerCase(Locale.ROOT), values.getFirst()));
        return new Response(response.statusCode(), headers, response.body());
    }

    /// Returns 0 if the response has no index.
    private static long indexOf(Response response) {
        try {
            return Long.parseLong(response.headers().getOrDefault("x-consul-index", "0"));
        } catch (NumberFormatException _) {
            return 0;
        }
    }

    private static JsonElement parsed(Response response) throws IOException {
        try (InputStream in = response.body()) {
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return response.status() == 200 || text.startsWith("{") ? JsonParser.parseString(text) : JsonNull.INSTANCE;
        } catch (JsonParseException e) {
            throw new IOException(NOT_CONSUL, e);
        }
    }

    /// Returns a resource, or JSON's null if it or its feature does not exist.
    JsonElement get(String path) throws IOException {
        return parsed(send("GET", path, ByteString.EMPTY, Set.of(400, 401, 404)));
    }

    /// Returns a positive number from Consul's configuration, or the default if it shows none.
    long setting(String name, long byDefault) throws IOException {
        String value = JsonServer.text(JsonServer.field(get("agent/self"), "DebugConfig"), name);
        return value.matches("[1-9]\\d{0,9}") ? Long.parseLong(value) : byDefault;
    }

    JsonElement put(String path, String body) throws IOException {
        return put(path, ByteString.copyFromUtf8(body));
    }

    JsonElement put(String path, ByteString body) throws IOException {
        return parsed(send("PUT", path, body, Set.of()));
    }

    /// Returns the index of the last change of any key. Consul reports it for a missing key.
    ///
    /// @param mode `consistent`, or `stale` for the state of that server
    long lastChange(int server, String mode) throws IOException {
        try (var listing = list(server, MigrationSource.OWN_NAME + "/missing", mode)) {
            return listing.index();
        }
    }

    /// Sends a query on keys.
    Listing list(String key, String query) throws IOException {
        return list(current(), key, query);
    }

    Listing list(int server, String key, String query) throws IOException {
        var response =
                send(server, "GET", "kv/" + ConsulHttp.encoded(key) + "?" + query, ByteString.EMPTY, Set.of(404));
        long at = indexOf(response);
        if (at == 0 || response.status() == 404) {
            parsed(response);
            if (at == 0) {
                throw new IOException(NOT_CONSUL);
            }
            return new Listing(at, null);
        }
        var reader = new JsonReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8));
        try {
            reader.beginArray();
        } catch (IOException e) {
            reader.close();
            throw e;
        }
        return new Listing(at, reader);
    }

    /// Returns the names of all keys with a prefix.
    List<String> names(String prefix) throws IOException {
        List<String> names = new ArrayList<>();
        if (new KeyDivision.Part(prefix, true).hasUrl()) {
            try (var listing = list(prefix, "keys&consistent")) {
                while (listing.nextName() instanceof String key) {
                    names.add(key);
                }
            }
        } else {
            // A transaction also sends the values, but it accepts any prefix. A shorter prefix could have all keys.
            Outcome tree = transact(List.of(operation("get-tree", prefix)));
            if (!tree.errors().isEmpty()) {
                throw new IOException(
                        "Consul has refused a read: " + tree.errors().values());
            }
            tree.results().forEach(entry -> names.add(ConsulData.text(entry, "Key")));
        }
        return names;
    }

    static JsonObject operation(String verb, String key) {
        var operation = new JsonObject();
        operation.addProperty("Verb", verb);
        operation.addProperty("Key", key);
        return operation;
    }

    Outcome transact(List<JsonObject> operations) throws IOException {
        var all = new JsonArray();
        for (JsonObject operation : operations) {
            var wrapped = new JsonObject();
            wrapped.add("KV", operation);
            all.add(wrapped);
        }
        if (!(parsed(send("PUT", "txn?consistent", ByteString.copyFromUtf8(all.toString()), Set.of(409)))
                instanceof JsonObject response)) {
            throw new IOException("Consul has refused a transaction without a reason");
        }
        Map<Integer, String> errors = new TreeMap<>();
        ConsulData.objects(response.get("Errors"))
                .forEach(error -> errors.put(error.get("OpIndex").getAsInt(), ConsulData.text(error, "What")));
        List<JsonObject> results = ConsulData.objects(response.get("Results")).stream()
                .map(each -> each.getAsJsonObject("KV"))
                .toList();
        results.forEach(entry -> index.accumulateAndGet(entry.get("ModifyIndex").getAsLong(), Math::max));
        return new Outcome(results, errors);
    }

    /// Reads keys, 64 with each request. A transaction fails if a key is missing, and names all
    /// missing keys. It is then repeated without them.
    Map<String, JsonObject> entries(List<String> keys) throws IOException {
        Map<String, JsonObject> found = new ConcurrentHashMap<>();
        Waits.all(
                Items.split(keys, OPERATIONS_MAX).stream()
                        .<Callable<Boolean>>map(part -> () -> {
                            List<String> rest = new ArrayList<>(part);
                            while (!rest.isEmpty()) {
                                Outcome outcome = transact(rest.stream()
                                        .map(key -> operation("get", key))
                                        .toList());
                                outcome.results().forEach(entry -> found.put(ConsulData.text(entry, "Key"), entry));
                                if (outcome.errors().isEmpty()) {
                                    return true;
                                }
                                for (var error :
                                        List.copyOf(outcome.errors().entrySet()).reversed()) {
                                    if (!error.getValue().contains("doesn't exist")) {
                                        throw new IOException("Consul has refused a read: " + error.getValue());
                                    }
                                    rest.remove((int) error.getKey());
                                }
                            }
                            return false;
                        })
                        .toList(),
                REQUESTS_MAX);
        return found;
    }

    @Override
    public void close() {
        client.shutdownNow();
        queries.forEach(QueryConnections::close);
    }
}
