package io.althing.examples;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.althing.client.Althing;
import io.althing.client.counter.DistributedNumber;
import io.althing.client.error.AlthingException;
import io.althing.client.id.SegmentIds;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongSupplier;

/// A service that assigns numbers over HTTP, with any number of instances.
///
/// `POST /orders` returns an order number. Each instance takes a segment of numbers from the
/// cluster and assigns them itself: this is fast, and continues for a while when the cluster is
/// unreachable. The numbers are unique and increase within an instance; when an instance ends, the
/// rest of its segment remains unused.
///
/// `POST /invoices` returns an invoice number. Each one is a request to the cluster: 1, 2, 3, in
/// the order of the requests to all instances. Each gap corresponds to a response with status 503.
/// Invoices need this; for orders it would cost a round trip and a write each without need.
public final class OrderNumbers implements AutoCloseable {
    private static final int SEGMENT = 100;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final HttpServer server;
    private final ExecutorService threads = Executors.newFixedThreadPool(16);

    /// Starts the HTTP service on the loopback interface.
    ///
    /// @param port the port to listen on; 0 selects a free port
    public OrderNumbers(Althing althing, int port) throws IOException {
        SegmentIds orders = new SegmentIds(althing.numbers().segments("examples/orders"), SEGMENT, TIMEOUT);
        DistributedNumber invoices = althing.numbers().number("examples/invoices");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.createContext("/orders", exchange -> answer(exchange, orders::next));
        server.createContext(
                "/invoices",
                exchange -> answer(exchange, () -> invoices.increment().await()));
        server.setExecutor(threads);
        server.start();
    }

    /// Returns the address of the service.
    public URI uri() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    private static void answer(HttpExchange exchange, LongSupplier numbers) throws IOException {
        try {
            if (exchange.getRequestMethod().equals("POST")) {
                send(exchange, 200, Long.toString(numbers.getAsLong()));
            } else {
                exchange.getResponseHeaders().set("Allow", "POST");
                send(exchange, 405, "a request uses up a number: use POST, not " + exchange.getRequestMethod());
            }
        } catch (AlthingException e) {
            // The cluster may have assigned a number although its response was lost.
            send(exchange, 503, "no number available: " + e.getMessage());
        } finally {
            exchange.close();
        }
    }

    private static void send(HttpExchange exchange, int status, String text) throws IOException {
        byte[] body = (text + "\n").getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdown();
    }

    /// Starts two instances of the service, and requests numbers from both.
    public static void main(String... endpoints) throws IOException, InterruptedException, ExecutionException {
        HttpClient http = HttpClient.newHttpClient();
        try (Althing first = ExampleCluster.connect(endpoints);
                Althing second = ExampleCluster.connect(endpoints);
                OrderNumbers one = new OrderNumbers(first, 0);
                OrderNumbers two = new OrderNumbers(second, 0)) {
            for (String what : List.of("/orders", "/invoices")) {
                for (OrderNumbers service : List.of(one, two, one, two)) {
                    String which = service.equals(one) ? "one" : "two";
                    System.out.println("POST " + what + " to " + which + ": " + ask(http, service, what));
                }
                draw(http, List.of(one, two), what);
            }
        }
    }

    private static long ask(HttpClient http, OrderNumbers service, String what)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(service.uri().resolve(what))
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(response.statusCode() + " " + response.body().strip());
        }
        return Long.parseLong(response.body().strip());
    }

    private static void draw(HttpClient http, List<OrderNumbers> services, String what)
            throws InterruptedException, ExecutionException {
        int count = 1000;
        ExecutorService callers = Executors.newFixedThreadPool(16);
        try {
            long began = System.nanoTime();
            List<Future<Long>> responses = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                OrderNumbers service = services.get(i % services.size());
                responses.add(callers.submit(() -> ask(http, service, what)));
            }
            HashSet<Long> numbers = new HashSet<>();
            for (Future<Long> each : responses) {
                numbers.add(each.get());
            }
            long millis = (System.nanoTime() - began) / 1_000_000;
            System.out.println(
                    count + " more from both at once: " + numbers.size() + " different ones, in " + millis + " ms");
        } finally {
            callers.shutdown();
        }
    }
}
