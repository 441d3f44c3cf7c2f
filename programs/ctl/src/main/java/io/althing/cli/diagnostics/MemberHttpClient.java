package io.althing.cli.diagnostics;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.PemSslContext;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.JsonInput;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLContext;

/// Reads a member's metrics and its view of the cluster over HTTP on the client port.
final class MemberHttpClient implements AutoCloseable {
    private static final int OK = 200;
    private static final String JSON = "application/json";
    private static final String AUTHORIZATION = "Authorization";

    private final CommonOptions commonOptions;
    private final SSLContext sslContext;
    private final HttpClient client;
    private final Map<String, String> tokens = new HashMap<>();

    MemberHttpClient(CommonOptions commonOptions) {
        this.commonOptions = commonOptions;
        this.sslContext = PemSslContext.of(commonOptions);
        this.client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(commonOptions.timeout())
                .sslContext(sslContext)
                .build();
    }

    /// Reads a member's metrics.
    ///
    /// @throws IOException if the metrics cannot be read; the message says why
    MetricsSample metrics(String endpoint) throws IOException {
        return MetricsSample.read(send(endpoint, "/metrics", "", token(endpoint)));
    }

    /// Reads the metrics that need no login. Returns no metrics if the member does not respond.
    MetricsSample publicMetrics(String endpoint) {
        try {
            return MetricsSample.read(send(endpoint, "/metrics", "", ""));
        } catch (IOException _) {
            return MetricsSample.NONE;
        }
    }

    /// Returns the response of a path such as `/ui/cluster`, which docs/reference/console.md
    /// describes.
    ///
    /// @throws IOException if it cannot be read, for example from a member without the console
    JsonNode console(String endpoint, String path) throws IOException {
        return post(endpoint, path, new Json(), token(endpoint));
    }

    /// Returns a token for an endpoint, and logs in at the first call. Returns an empty string if
    /// no user is given or the login fails, as it does while authentication is disabled.
    private String token(String endpoint) throws IOException {
        if (commonOptions.user().isEmpty()) {
            return commonOptions.bearerToken();
        }
        String known = tokens.get(endpoint);
        if (known == null) {
            Json login = Json.of("name", commonOptions.userName()).with("password", commonOptions.password());
            try {
                known = post(endpoint, "/v3/auth/authenticate", login, "")
                        .path("token")
                        .asText();
            } catch (IOException e) {
                known = "";
            }
            tokens.put(endpoint, known);
        }
        return known;
    }

    private JsonNode post(String endpoint, String path, Json body, String token) throws IOException {
        try {
            return JsonInput.parse(send(endpoint, path, body.toString(), token));
        } catch (IllegalArgumentException e) {
            throw new IOException("the response of " + endpoint + path + " is invalid", e);
        }
    }

    /// Sends an HTTP request and returns the body of the response.
    ///
    /// @param body the JSON for a POST request, or an empty string for a GET request
    private String send(String endpoint, String path, String body, String token) throws IOException {
        if (UnixSocketRequest.isFor(endpoint)) {
            FullHttpRequest request = new DefaultFullHttpRequest(
                    HttpVersion.HTTP_1_1,
                    body.isEmpty() ? HttpMethod.GET : HttpMethod.POST,
                    path,
                    Unpooled.copiedBuffer(body, StandardCharsets.UTF_8));
            request.headers()
                    .set("Host", "localhost")
                    .set("Content-Type", JSON)
                    .set("Content-Length", request.content().readableBytes());
            if (!token.isEmpty()) {
                request.headers().set(AUTHORIZATION, token);
            }
            return UnixSocketRequest.send(endpoint, request, sslContext, commonOptions.timeout());
        }
        String base = endpoint.contains("://") ? endpoint : "http://" + endpoint;
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base.replaceFirst("/$", "") + path))
                .timeout(commonOptions.timeout());
        if (!body.isEmpty()) {
            request.header("Content-Type", JSON).POST(HttpRequest.BodyPublishers.ofString(body));
        }
        if (!token.isEmpty()) {
            request.header(AUTHORIZATION, token);
        }
        return body(request.build());
    }

    private String body(HttpRequest request) throws IOException {
        try {
            HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != OK) {
                boolean isText =
                        response.headers().firstValue("Content-Type").orElse("").startsWith("text/plain");
                String reason = isText
                        ? response.body()
                                .lines()
                                .findFirst()
                                .map(line -> ": " + EscapedText.cell(line))
                                .orElse("")
                        : "";
                throw new IOException(request.uri() + " answers " + response.statusCode() + reason);
            }
            return response.body();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
