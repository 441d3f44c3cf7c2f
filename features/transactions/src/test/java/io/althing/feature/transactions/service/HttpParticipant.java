package io.althing.feature.transactions.service;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/// An HTTP server that takes part in transactions, on a free port.
public final class HttpParticipant implements AutoCloseable {
    /// A call, with what it responds.
    public record Call(String branch, String direction, String attempt, String tried, String type, String input) {
        @Override
        public String toString() {
            return direction + " " + branch;
        }
    }

    public record Answer(int status, String body) {
        public static final Answer DONE = new Answer(200, "");
    }

    /// In the order in which they were answered.
    public final List<Call> calls = new CopyOnWriteArrayList<>();

    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private volatile Function<Call, Answer> answers = _ -> Answer.DONE;

    public HttpParticipant() {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    private void handle(HttpExchange exchange) throws IOException {
        var headers = exchange.getRequestHeaders();
        var call = new Call(
                Objects.requireNonNullElse(headers.getFirst("Althing-Branch"), ""),
                headers.getFirst("Althing-Direction"),
                headers.getFirst("Althing-Attempt"),
                headers.getFirst("Althing-Try"),
                headers.getFirst("Content-Type"),
                new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
        var answer = answers.apply(call);
        calls.add(call);
        byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(answer.status(), body.length == 0 ? -1 : body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    /// @param response may block
    public void respond(Function<Call, Answer> response) {
        answers = response;
    }

    public String url(String path) {
        return "http://127.0.0.1:" + server.getAddress().getPort() + path;
    }

    @Override
    public void close() {
        threads.shutdownNow();
        server.stop(0);
    }
}
