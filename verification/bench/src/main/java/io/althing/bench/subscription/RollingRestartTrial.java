package io.althing.bench.subscription;

import com.sun.net.httpserver.HttpServer;
import io.althing.bench.client.SdkClients;
import io.althing.bench.client.TimedWait;
import io.althing.bench.system.BenchCluster;
import io.althing.bench.system.SystemApi;
import io.althing.bench.trial.Measurement;
import io.althing.bench.trial.Scale;
import io.althing.bench.trial.Trial;
import io.althing.client.discovery.InstanceOptions;
import io.althing.client.discovery.Registration;
import io.althing.client.discovery.ServiceView;
import io.althing.client.discovery.Services;
import io.althing.client.discovery.SubscriptionOptions;
import io.althing.client.error.AlthingException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;

/// Drains and restarts three HTTP servers in turn, while clients call them continuously and without
/// retries. It counts the calls that fail.
public final class RollingRestartTrial implements Trial {
    private static final String SERVICE = "restarted";
    private static final String HOST = "127.0.0.1";
    private static final int SERVERS = 3;
    private static final int STATUS = 204;
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private record Server(HttpServer http, Registration registration) {
        void stop() {
            http.stop(Math.toIntExact(LIMIT.toSeconds()));
            registration.close();
        }
    }

    @Override
    public String label() {
        return "rolling-restarts";
    }

    @Override
    public String title(Scale scale) {
        return String.format(
                Locale.ROOT,
                "%d restarts among %d servers with %d callers",
                scale.times(),
                SERVERS,
                scale.loadProfile().connections());
    }

    @Override
    public Set<SystemApi> apis() {
        return EnumSet.of(SystemApi.ALTHING);
    }

    @Override
    public List<Measurement> run(BenchCluster benchCluster, Scale scale) throws IOException {
        int callerCount = scale.loadProfile().connections();
        Deque<Server> servers = new ArrayDeque<>();
        Callers callers = new Callers();
        int unconfirmed = 0;
        try (SdkClients clients = new SdkClients()) {
            for (int i = 0; i <= callerCount; i++) {
                clients.connect(benchCluster.endpoints(), SdkClients.options());
            }
            clients.awaitServed(client -> client.services().names());
            Services services = clients.of(callerCount).services();
            try (callers) {
                for (int i = 0; i < SERVERS; i++) {
                    start(services, servers);
                }
                // Turn off the warm-up of new instances, so that a server that is about to be restarted has its
                // full share of the calls.
                var options = SubscriptionOptions.defaults().warmUp(Duration.ZERO);
                for (int i = 0; i < callerCount; i++) {
                    callers.add(clients.of(i).services().subscribe(SERVICE, options));
                }
                TimedWait.pause(scale.loadProfile().warmUpSeconds());
                for (int i = 0; i < scale.times(); i++) {
                    var drained = servers.getFirst().registration().drain(LIMIT).future();
                    unconfirmed += TimedWait.get("a drain", 2.0 * LIMIT.toSeconds(), drained) ? 0 : 1;
                    servers.removeFirst().stop();
                    start(services, servers);
                }
            } finally {
                servers.forEach(Server::stop);
            }
        }
        return List.of(
                Measurement.informational("calls", (double) callers.calls.sum()),
                Measurement.lower("failed calls", (double) callers.failures.sum()),
                Measurement.lower("drains that not all callers confirmed", unconfirmed));
    }

    /// Starts and registers a server. It uses a new port, so that every call to a stopped server
    /// fails.
    @SuppressWarnings("AddressSelection") // The host is a literal loopback address.
    private static void start(Services services, Deque<Server> servers) throws IOException {
        HttpServer http = HttpServer.create(new InetSocketAddress(HOST, 0), 0);
        http.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(STATUS, -1);
            }
        });
        http.start();
        Registration registration = services.register(
                InstanceOptions.of(SERVICE, HOST, http.getAddress().getPort()));
        servers.addLast(new Server(http, registration));
        TimedWait.get(
                "a registration",
                (double) LIMIT.toSeconds(),
                registration.started().future());
    }

    private static final class Callers implements AutoCloseable {
        final LongAdder calls = new LongAdder();
        final LongAdder failures = new LongAdder();

        private final HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

        void add(ServiceView view) throws IOException {
            TimedWait.until("the servers", (double) LIMIT.toSeconds(), view::instances, all -> all.size() == SERVERS);
            threads.execute(() -> {
                while (!threads.isShutdown()) {
                    calls.increment();
                    failures.add(call(view) ? 0 : 1);
                }
            });
        }

        /// Calls one instance, and returns whether that succeeded. It sends a POST, because the
        /// HTTP client would retry a failed GET.
        private boolean call(ServiceView view) {
            try {
                var request = HttpRequest.newBuilder(
                                URI.create("http://" + view.pick().address()))
                        .timeout(LIMIT)
                        .POST(HttpRequest.BodyPublishers.noBody())
                        .build();
                return http.send(request, HttpResponse.BodyHandlers.discarding())
                                .statusCode()
                        == STATUS;
            } catch (IOException | AlthingException | InterruptedException _) {
                return false;
            }
        }

        @Override
        public void close() {
            threads.close();
            http.close();
        }
    }
}
