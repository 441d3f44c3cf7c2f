package io.althing.access;

import com.ctrip.framework.apollo.core.signature.Signature;
import io.althing.platform.endpoint.HttpRouter;
import io.althing.platform.endpoint.RoutePattern;
import io.althing.platform.permission.DeclaredRoute;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.apollo.client.AccessKeys;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;

/// Requests such as `PUT /v1/kv/key BODY`.
record HttpWire(SecuredCluster cluster, int port) implements Wire {
    private record Route(String method, String pattern, RouteAccess access, DeclaredRoute declared)
            implements RoutePattern {}

    @Override
    public DeclaredRoute route(String request, List<DeclaredRoute> routes) {
        String[] parts = request.split("[ ?]", 3);
        var router = new HttpRouter<>(routes.stream()
                .filter(route -> route.name().contains(" /"))
                .map(route ->
                        new Route(route.name().split(" ", 2)[0], route.name().split(" ", 2)[1], route.access(), route))
                .toList());
        if (router.find(parts[0], parts[1]) instanceof HttpRouter.Found<Route> found) {
            return found.route().declared();
        }
        throw new AssertionError("no route is declared for " + request);
    }

    @Override
    public Reply send(String request, Client client) throws IOException {
        String[] parts = request.split(" ", 3);
        if (List.of("PATCH", "LOCK", "UNLOCK").contains(parts[0])) {
            return sendUncommon(parts[0], parts[1], parts[2], client);
        }
        return SecuredCluster.http(
                port, parts[0], parts[1], credentials(parts[1], client), parts.length < 3 ? "" : parts[2]);
    }

    /// `HttpURLConnection` does not know these methods.
    private Reply sendUncommon(String method, String target, String body, Client client) throws IOException {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + target))
                .header("Content-Type", "application/merge-patch+json")
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        credentials(target, client).forEach(request::header);
        try (var http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            var response = http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                    .join();
            return new Reply(response.statusCode() < 400, response.body());
        }
    }

    private Map<String, String> credentials(String target, Client client) throws IOException {
        if (client == Client.ANONYMOUS) {
            return Map.of();
        }
        if (target.matches("(/[^/]+)?/(configs|configfiles|notifications)/.*")) {
            return Signature.buildHttpHeaders(
                    "http://localhost" + target,
                    client.user,
                    cluster.secrets.getOrDefault(client, AccessKeys.of(cluster.user(client))));
        }
        // This is the only long poll whose timeout is a header.
        if (target.contains("Listening-Configs=") && target.endsWith("&waits")) {
            return Map.of("Authorization", "Bearer " + cluster.token(client), "Long-Pulling-Timeout", "50000");
        }
        return Map.of(
                "Authorization",
                (target.matches("(/[^/]+)?/openapi/v1.*|/openapi.*") ? "" : "Bearer ") + cluster.token(client));
    }
}
