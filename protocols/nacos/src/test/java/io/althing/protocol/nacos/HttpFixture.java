package io.althing.protocol.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.platform.SoloServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// A member with Nacos' port for HTTP.
final class HttpFixture extends SoloServer {
    private final String url =
            listen(start(new NacosProtocolModule(), Map.of()).httpEndpoints().getFirst());
    private final HttpClient client = HttpClient.newHttpClient();

    /// Returns the status and the body.
    ///
    /// @param path the path after `/nacos`, or a whole path with two slashes at its start
    String send(String method, String path, String form, String... headers) {
        return begin(method, path, form, headers).join();
    }

    CompletableFuture<String> begin(String method, String path, String form, String... headers) {
        return exchange(method, path, "application/x-www-form-urlencoded", form.getBytes(UTF_8), headers)
                .thenApply(response -> response.statusCode() + " " + new String(response.body(), UTF_8));
    }

    CompletableFuture<HttpResponse<byte[]>> exchange(
            String method, String path, String type, byte[] body, String... headers) {
        var request = HttpRequest.newBuilder(
                        URI.create(url + (path.startsWith("//") ? path.substring(1) : "/nacos" + path)))
                .header("Content-Type", type)
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    }

    @Override
    public void close() {
        client.shutdownNow();
        super.close();
    }
}
