package io.althing.protocol.consul.http;

import io.althing.platform.Datacenters;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.HttpExchange;
import io.althing.platform.settings.TrustedAuthorities;
import io.althing.store.auth.Caller;
import io.althing.store.command.MemoryBudget;
import io.althing.store.data.Bytes;
import io.netty.handler.codec.http.FullHttpRequest;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Forwards requests to the Consul API of another cluster, with the caller's token. Thread-safe.
final class RequestForwarder implements AutoCloseable {
    /// The header that marks a forwarded request, so that the other cluster does not forward it
    /// again.
    static final String MARK = "X-Althing-Forwarded";

    private static final System.Logger LOG = System.getLogger(RequestForwarder.class.getName());
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /// The timeout of a forwarded request. It is longer than the longest blocking query.
    private static final Duration TIMEOUT = Duration.ofMinutes(11);

    private static final List<String> REQUEST_HEADERS = List.of("X-Consul-Token", "Authorization", "Content-Type");

    private final URI url;
    private final ResponseMemory memory;
    private final HttpClient client;

    private RequestForwarder(URI url, ResponseMemory memory, HttpClient client) {
        this.url = url;
        this.memory = memory;
        this.client = client;
    }

    /// Creates a forwarder for a data centre. Returns null if the address of its API is not known.
    ///
    /// @throws IOException if its certificate authorities cannot be read
    static @Nullable RequestForwarder open(Datacenters.Other other, ResponseMemory memory) throws IOException {
        URI url = other.consulUrl();
        if (url == null) {
            return null;
        }
        var client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT_TIMEOUT);
        var authorities = other.authorities();
        if (authorities != null) {
            try (InputStream in = Files.newInputStream(authorities)) {
                client.sslContext(TrustedAuthorities.context(TrustedAuthorities.read(in)));
            } catch (GeneralSecurityException e) {
                throw new IOException("the certificates in " + authorities + " cannot be used: " + e.getMessage(), e);
            }
        }
        return new RequestForwarder(url, memory, client.build());
    }

    /// Forwards a request, and sends the other cluster's response to the client.
    ///
    /// @param body the body of the request
    /// @throws ApiException if the request's URL or one of its headers is not valid
    void forward(HttpExchange exchange, Bytes body, Disconnection disconnection) {
        HttpRequest request;
        try {
            request = request(exchange.request(), body);
        } catch (IllegalArgumentException _) {
            // Do not repeat the exception's message, which could contain the token.
            throw ApiException.badRequest("the request cannot be passed on to another data centre: its URL or a header"
                    + " has characters that must be encoded");
        }
        var memoryOfBody = memory.received();
        var response = client.sendAsync(request, _ -> memoryOfBody);
        disconnection.then(() -> response.cancel(true));
        Background.logFailure(response.whenComplete((received, failure) -> {
            memoryOfBody.close();
            var refusal = memoryOfBody.refusal();
            if (refusal != null) {
                refuse(exchange, refusal);
            } else if (received != null) {
                respond(exchange, received);
            } else if (!response.isCancelled()) {
                LOG.log(System.Logger.Level.WARNING, "event=consul_forward_failed url={0} cause={1}", url, failure);
                exchange.respond(500, "rpc error making call: " + url + " did not respond");
            }
        }));
    }

    private HttpRequest request(FullHttpRequest http, Bytes body) {
        var request = HttpRequest.newBuilder(url.resolve(http.uri()))
                .method(http.method().name(), HttpRequest.BodyPublishers.ofByteArray(body.array()))
                .timeout(TIMEOUT)
                .header(MARK, "true");
        for (String header : REQUEST_HEADERS) {
            String value = http.headers().get(header);
            if (value != null) {
                request.header(header, value);
            }
        }
        return request.build();
    }

    private void respond(HttpExchange exchange, HttpResponse<byte[]> received) {
        Map<String, String> headers = new TreeMap<>();
        received.headers().map().forEach((name, values) -> {
            if (name.toLowerCase(Locale.ROOT).startsWith("x-consul-")) {
                headers.put(name, values.getFirst());
            }
        });
        String type = received.headers().firstValue("Content-Type").orElse("text/plain; charset=utf-8");
        var response = new ApiResponse(received.statusCode(), type, Bytes.wrap(received.body()), headers);
        try {
            exchange.respond(response.toHttp(memory.body(response, Caller.ANONYMOUS)));
        } catch (MemoryBudget.Refused e) {
            refuse(exchange, e);
        }
    }

    private static void refuse(HttpExchange exchange, MemoryBudget.Refused refusal) {
        var error = ResponseMemory.error(refusal);
        exchange.respond(error.status(), error.text());
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
