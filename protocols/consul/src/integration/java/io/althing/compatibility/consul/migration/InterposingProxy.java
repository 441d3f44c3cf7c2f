package io.althing.compatibility.consul.migration;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/// Forwards requests to Consul. A test can let another client act at the worst moment: after all
/// checks of the follower, and just before Consul gets its write.
final class InterposingProxy implements AutoCloseable {
    private static final String TOKEN = "X-Consul-Token";
    private static final String INDEX = "X-Consul-Index";
    private static final Runnable NOTHING = () -> {};

    private final int consulPort;
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final AtomicReference<Runnable> action = new AtomicReference<>(NOTHING);
    private final AtomicReference<CompletableFuture<HttpRequest>> awaitedLock = new AtomicReference<>();
    private final HttpServer server;

    InterposingProxy(int consulPort) throws IOException {
        this.consulPort = consulPort;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::forward);
        server.start();
    }

    int port() {
        return server.getAddress().getPort();
    }

    /// Runs an action once, before the next `PUT` that is not a transaction. A transaction checks its own conditions.
    void beforeNextPlainWrite(Runnable next) {
        action.set(next);
    }

    /// Keeps the next lock outside a transaction back, and closes its connection. The result sends it to Consul.
    CompletableFuture<Runnable> delayNextLock() {
        var lock = new CompletableFuture<HttpRequest>();
        awaitedLock.set(lock);
        return lock.thenApply(request -> () -> send(request));
    }

    private HttpResponse<byte[]> send(HttpRequest request) {
        return client.sendAsync(request, BodyHandlers.ofByteArray()).join();
    }

    private void forward(HttpExchange exchange) throws IOException {
        try (exchange) {
            URI uri = exchange.getRequestURI();
            String method = exchange.getRequestMethod();
            if (method.equals("PUT") && !uri.getPath().equals("/v1/txn")) {
                action.getAndSet(NOTHING).run();
            }
            var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + consulPort + uri))
                    .header(TOKEN, exchange.getRequestHeaders().getFirst(TOKEN))
                    .method(
                            method,
                            BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes()));
            var lock = uri.toString().contains("acquire=") ? awaitedLock.getAndSet(null) : null;
            if (lock != null) {
                lock.complete(request.build());
                return;
            }
            var response = send(request.build());
            response.headers()
                    .firstValue(INDEX)
                    .ifPresent(index -> exchange.getResponseHeaders().add(INDEX, index));
            exchange.sendResponseHeaders(response.statusCode(), response.body().length);
            exchange.getResponseBody().write(response.body());
        }
    }

    @Override
    public void close() {
        server.stop(0);
        client.shutdownNow();
    }
}
