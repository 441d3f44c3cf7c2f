package io.althing.protocol.consul;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.althing.feature.registry.service.healthcheck.MemberLiveness;
import io.althing.feature.registry.service.healthcheck.MemberNode;
import io.althing.platform.Protocol;
import io.althing.platform.SoloServer;
import io.althing.platform.metrics.PrometheusText;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// The protocol over one member on a free port, and a client for it.
public final class ConsulFixture extends SoloServer {

    public final Protocol protocol;
    public final HttpClient client = HttpClient.newHttpClient();

    private final String url;

    public ConsulFixture() {
        protocol = start(new ConsulProtocolModule(), Map.of());
        context.controllers().start("registry", List.of(MemberNode.SPEC, MemberLiveness.SPEC));
        url = listen(protocol.httpEndpoints().getFirst());
        // The first request registers the node of the member, which later ones expect.
        getLater("/v1/status/leader").join();
    }

    public URI uri(String path) {
        return URI.create(url + path);
    }

    public HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    public HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(uri(path)));
    }

    /// The body of a successful response.
    public JsonElement json(String path) throws IOException, InterruptedException {
        HttpResponse<String> response = get(path);
        if (response.statusCode() != 200) {
            throw new IOException(response.statusCode() + " " + response.body());
        }
        return JsonParser.parseString(response.body());
    }

    /// The metrics of calls that wait for a change.
    public String waitingCalls() {
        var page = new PrometheusText();
        context.waitingCalls().writeMetrics(page);
        return page.toString();
    }

    /// Sends a request that waits for a change.
    public CompletableFuture<HttpResponse<String>> getLater(String path) {
        return client.sendAsync(HttpRequest.newBuilder(uri(path)).build(), HttpResponse.BodyHandlers.ofString());
    }

    public HttpResponse<String> put(String path, String body) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(uri(path)).PUT(HttpRequest.BodyPublishers.ofString(body)));
    }

    public HttpResponse<String> delete(String path) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(uri(path)).DELETE());
    }

    @Override
    public void close() {
        client.shutdownNow();
        super.close();
    }
}
