package io.althing.agent;

import com.google.gson.JsonArray;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// Answers the requests of agents with given texts, and keeps the others. A changed text ends
/// blocking queries.
final class FakeMember implements AutoCloseable {
    final List<String> writes = new CopyOnWriteArrayList<>();
    final List<String> reads = new CopyOnWriteArrayList<>();
    private final Map<String, String> texts = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final HttpServer http;
    private long index = 1;

    FakeMember() throws IOException {
        http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.setExecutor(threads);
        http.createContext("/", this::handle);
        http.start();
    }

    String url() {
        return "http://127.0.0.1:" + http.getAddress().getPort();
    }

    synchronized void set(String path, String json) {
        texts.put(path, json);
        index++;
        notifyAll();
    }

    /// Blocking queries wait on.
    void setSilently(String path, String json) {
        texts.put(path, json);
    }

    private synchronized long awaitChange(long known) throws InterruptedException {
        while (known == index) {
            wait();
        }
        return index;
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            ApiQuery query = ApiQuery.of(exchange.getRequestURI());
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            if (exchange.getRequestMethod().equals("GET")) {
                reads.add(query.uri());
                long changed = awaitChange(query.index());
                exchange.getResponseHeaders().set(ServerResponse.INDEX, Long.toString(changed));
            } else {
                writes.add(query.uri() + " " + body);
                if (query.path().equals("/v1/txn")) {
                    fail(body);
                }
            }
            byte[] text = texts.getOrDefault(query.path(), "[]").getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, text.length);
            exchange.getResponseBody().write(text);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Takes over the changed check of a transaction.
    private void fail(String transaction) {
        var check = JsonParser.parseString(transaction)
                .getAsJsonArray()
                .get(0)
                .getAsJsonObject()
                .getAsJsonObject("Check")
                .getAsJsonObject("Check");
        var checks = new JsonArray();
        checks.add(check);
        set("/v1/health/node/" + check.get("Node").getAsString(), checks.toString());
    }

    @Override
    public void close() {
        http.stop(0);
        threads.shutdownNow();
    }
}
