package io.althing.examples;

import com.sun.net.httpserver.HttpServer;
import io.althing.client.Althing;
import io.althing.client.discovery.InstanceOptions;
import io.althing.client.discovery.Registration;
import io.althing.client.discovery.ServiceInstance;
import io.althing.client.discovery.ServiceView;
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
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// A web service whose instances are replaced one after the other while others call it, without a
/// failed call.
///
/// An instance stops in this order:
///
/// 1. It drains: callers learn that it stops, and confirm that they call others from now on.
/// 2. The web server completes the calls that it has.
/// 3. The instance leaves the registry.
public final class RollingRestart {
    private static final int INSTANCES = 3;
    private static final int CALLERS = 2;

    private RollingRestart() {}

    /// One instance of the service `greetings`.
    private static final class Greeter {
        private final HttpServer server;
        private final Registration registration;

        Greeter(Althing althing) throws IOException {
            this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            byte[] greeting = "hello".getBytes(StandardCharsets.UTF_8);
            server.createContext("/", exchange -> {
                exchange.sendResponseHeaders(200, greeting.length);
                exchange.getResponseBody().write(greeting);
                exchange.close();
            });
            server.start();
            this.registration = althing.services()
                    .register(InstanceOptions.of(
                            "greetings", "127.0.0.1", server.getAddress().getPort()));
            registration.started().await();
        }

        void stop() {
            registration.drain(Duration.ofSeconds(10)).await();
            server.stop(1);
            registration.close();
        }
    }

    /// Calls the service in a loop until `isOver` is set, and returns the number of calls.
    private static int call(ServiceView greetings, CountDownLatch firstCalls, AtomicBoolean isOver)
            throws IOException, InterruptedException {
        HttpClient http = HttpClient.newHttpClient();
        int calls = 0;
        while (!isOver.get()) {
            ServiceInstance instance = greetings.pick();
            try {
                greet(http, instance);
            } catch (IOException e) {
                // The instance can be gone if this process was paused between choosing and calling it.
                greet(http, greetings.pickOther(instance));
            }
            calls++;
            firstCalls.countDown();
        }
        return calls;
    }

    private static void greet(HttpClient http, ServiceInstance instance) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + instance.address()))
                .build();
        http.send(request, HttpResponse.BodyHandlers.discarding());
    }

    /// Starts three instances, and replaces each of them once while callers use the service.
    public static void main(String... endpoints) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(CALLERS);
        AtomicBoolean isOver = new AtomicBoolean();
        try (Althing service = ExampleCluster.connect(endpoints);
                Althing caller = ExampleCluster.connect(endpoints)) {
            List<Greeter> running = new ArrayList<>();
            for (int i = 0; i < INSTANCES; i++) {
                running.add(new Greeter(service));
            }
            ServiceView greetings = caller.services().subscribe("greetings");
            CountDownLatch firstCalls = new CountDownLatch(CALLERS);
            List<Future<Integer>> callers = new ArrayList<>();
            for (int i = 0; i < CALLERS; i++) {
                callers.add(threads.submit(() -> call(greetings, firstCalls, isOver)));
            }
            firstCalls.await(10, TimeUnit.SECONDS);
            for (int i = 0; i < INSTANCES; i++) {
                running.add(new Greeter(service));
                running.remove(0).stop();
                System.out.println("instance " + (i + 1) + " is replaced");
            }
            isOver.set(true);
            int calls = 0;
            for (Future<Integer> each : callers) {
                calls += each.get();
            }
            System.out.println("none of " + calls + " calls has failed");
            running.forEach(Greeter::stop);
        } finally {
            isOver.set(true);
            threads.shutdown();
        }
    }
}
