package io.althing.compatibility.kubernetes.peer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;

/// Sends requests to an API server, ours or the real one, and returns its responses as they are.
public record JsonApi(HttpClient client, String url, String token) {
    public record Answer(int code, JsonNode body, List<String> warnings) {}

    public Answer get(String path) {
        return send("GET", path, "application/json", MissingNode.getInstance());
    }

    /// @param body a missing node for none
    public Answer send(String method, String path, String mediaType, JsonNode body) {
        var content = body.isMissingNode()
                ? HttpRequest.BodyPublishers.noBody()
                : HttpRequest.BodyPublishers.ofByteArray(ObjectJson.bytes(body));
        HttpResponse<byte[]> response = exchange(request(path)
                .method(method, content)
                .header("Content-Type", mediaType)
                .header("Accept", "application/json"));
        return new Answer(
                response.statusCode(),
                ObjectJson.parse(response.body()),
                response.headers().allValues("Warning"));
    }

    public HttpResponse<byte[]> download(String path, String mediaType) {
        return exchange(request(path).header("Accept", mediaType));
    }

    private HttpRequest.Builder request(String path) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(url + path)).timeout(Duration.ofSeconds(60));
        return token.isEmpty() ? request : request.header("Authorization", "Bearer " + token);
    }

    private HttpResponse<byte[]> exchange(HttpRequest.Builder request) {
        try {
            return client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
