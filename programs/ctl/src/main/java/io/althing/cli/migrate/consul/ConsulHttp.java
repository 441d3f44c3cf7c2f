package io.althing.cli.migrate.consul;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/// A client for Consul's HTTP API, on either the source or the cluster.
///
/// @param token the ACL token; empty for none
record ConsulHttp(HttpClient client, URI address, String token, Duration timeout) {
    /// The HTTP status with which all ACL calls fail while ACLs are disabled.
    private static final int DISABLED = 401;

    ConsulHttp as(String other) {
        return new ConsulHttp(client, address, other, timeout);
    }

    static String encoded(String part) {
        return URLEncoder.encode(part, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("%2F", "/");
    }

    boolean hasAcls() throws IOException {
        return await(begin("GET", "acl/policies", JsonNull.INSTANCE)).statusCode() != DISABLED;
    }

    /// Returns whether the server identifies itself as something other than Althing. Returns false
    /// if the token may not read that information.
    boolean isOtherThanAlthing() throws IOException {
        HttpResponse<String> response = await(begin("GET", "agent/self", JsonNull.INSTANCE));
        return response.statusCode() == 200
                && body(response) instanceof JsonObject self
                && self.get("Config") instanceof JsonObject config
                && !ConsulData.text(config, "Revision").equals("althing");
    }

    /// Sends a GET request. Returns empty if the resource does not exist.
    Optional<JsonElement> get(String path) throws IOException {
        return getAll(List.of(path)).getFirst();
    }

    List<JsonObject> list(String path) throws IOException {
        return ConsulData.objects(get(path).orElse(null));
    }

    /// Sends several GET requests concurrently, and returns their results in the same order.
    List<Optional<JsonElement>> getAll(List<String> paths) throws IOException {
        List<Future<HttpResponse<String>>> pending = paths.stream()
                .map(path -> begin("GET", path, JsonNull.INSTANCE))
                .toList();
        List<Optional<JsonElement>> found = new ArrayList<>();
        for (Future<HttpResponse<String>> each : pending) {
            HttpResponse<String> response = await(each);
            boolean isMissing = response.statusCode() == 404
                    || response.statusCode() == 403 && response.body().contains("ACL not found");
            found.add(isMissing ? Optional.empty() : Optional.of(body(response)).filter(json -> !json.isJsonNull()));
        }
        return found;
    }

    void send(String method, String path, JsonElement body) throws IOException {
        body(await(begin(method, path, body)));
    }

    /// Checks that the address serves Consul's API and accepts the token, and throws otherwise.
    void requireAccess() throws IOException {
        body(await(begin("GET", "catalog/nodes", JsonNull.INSTANCE)));
    }

    private JsonElement body(HttpResponse<String> response) throws IOException {
        String request = response.request().method() + " " + response.uri();
        if (response.statusCode() != 200) {
            throw new IOException(request + " has the status " + response.statusCode() + ": "
                    + response.body().lines().findFirst().orElse("")
                    + (response.statusCode() == 403
                            ? "; give a management token of Consul in $ALTHING_FROM_PASSWORD and --user root,"
                                    + " and check that --to is a member"
                            : ""));
        }
        if (response.headers()
                .firstValue("X-Consul-Results-Filtered-By-ACLs")
                .orElse("")
                .equals("true")) {
            throw new IOException(request + " leaves out what the token may not read: use a management token");
        }
        return JsonParser.parseString(response.body());
    }

    private Future<HttpResponse<String>> begin(String method, String path, JsonElement body) {
        var request = HttpRequest.newBuilder(URI.create(address + "/v1/" + path))
                .timeout(timeout)
                .method(
                        method,
                        body.isJsonNull()
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofString(body.toString()));
        if (!token.isEmpty()) {
            request.header("X-Consul-Token", token);
        }
        return client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private HttpResponse<String> await(Future<HttpResponse<String>> response) throws IOException {
        try {
            return response.get();
        } catch (ExecutionException e) {
            throw new IOException(
                    "Consul's API does not respond at " + address + ": " + e.getCause() + "; check --from and --to", e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    /// Returns the registrations of a node: one for the node itself, and one for each of its
    /// services and checks. The list is empty if the node does not exist.
    List<JsonObject> registrationsOf(String node) throws IOException {
        List<JsonObject> all = new ArrayList<>();
        if (get("catalog/node/" + encoded(node)).orElse(null) instanceof JsonObject found) {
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
}
