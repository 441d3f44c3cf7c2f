package io.althing.bench.subscription;

import io.althing.bench.client.SdkClients;
import io.althing.bench.client.TimedWait;
import io.althing.bench.system.BenchCluster;
import io.althing.bench.system.SystemApi;
import io.althing.bench.trial.Measurement;
import io.althing.bench.trial.Scale;
import io.althing.bench.trial.Trial;
import io.althing.client.discovery.InstanceOptions;
import io.althing.client.discovery.ServiceView;
import io.althing.client.error.AlthingException;
import io.althing.testkit.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/// Pauses all members, and counts the lookups of a service that fail meanwhile, through the SDK and
/// through an agent. It also compares the age that the lookups report for their data with the time
/// since the pause began.
public final class OutageTrial implements Trial {
    private static final String SERVICE = "outage";
    private static final String ADDRESS = "10.0.0.2";
    private static final String HOST = "127.0.0.1";
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(2);
    private static final double PAUSE_SECONDS = 0.1;
    private static final double LIMIT_SECONDS = 120;

    /// One way to find the service.
    private interface Lookup {
        /// Looks up the service, and returns the reported age of the result, or zero if the
        /// protocol reports none.
        ///
        /// @throws IOException if the instance is not found
        Duration find() throws IOException, InterruptedException;
    }

    @Override
    public String label() {
        return "outage";
    }

    @Override
    public String title(Scale scale) {
        return String.format(
                Locale.ROOT,
                "all members are paused for %.0f s",
                scale.loadProfile().seconds());
    }

    @Override
    public Set<SystemApi> apis() {
        return EnumSet.of(SystemApi.ALTHING);
    }

    @Override
    public List<Measurement> run(BenchCluster benchCluster, Scale scale) throws IOException {
        List<Integer> ports = FreePorts.take(3);
        Process agent = benchCluster.startAgent(
                "--server=" + restartWithConsulApi(benchCluster),
                "--node=bench",
                "--http=" + HOST + ":" + ports.get(0),
                "--dns=" + HOST + ":" + ports.get(1),
                "--gossip=" + HOST + ":" + ports.get(2));
        try (SdkClients clients = new SdkClients();
                HttpClient http = HttpClient.newHttpClient()) {
            benchCluster.awaitServing();
            clients.connect(benchCluster.endpoints(), SdkClients.options());
            clients.awaitServed(client -> client.services().names());
            var registered = clients.of(0).serviceAdmin().register(InstanceOptions.of(SERVICE, ADDRESS, 1));
            TimedWait.get("registering the instance", LIMIT_SECONDS, registered.future());
            ServiceView view = clients.of(0).services().subscribe(SERVICE);
            List<Client> all = List.of(
                    new Client("SDK", true, () -> overSdk(view)),
                    new Client("agent, HTTP", true, () -> overHttp(http, ports.get(0))),
                    new Client("agent, DNS", false, () -> overDns(ports.get(1))));
            for (Client client : all) {
                TimedWait.until("a look-up: " + client.name, LIMIT_SECONDS, client::find, Optional::isPresent);
            }
            TimedWait.pause(scale.loadProfile().warmUpSeconds());
            try (var _ = benchCluster.pause()) {
                return measure(all, scale.loadProfile().seconds());
            }
        } finally {
            agent.destroyForcibly().onExit().join();
        }
    }

    /// Restarts all members with Consul's API enabled, and returns its URLs, separated by commas.
    private static String restartWithConsulApi(BenchCluster benchCluster) throws IOException {
        List<String> urls = new ArrayList<>();
        for (int port : FreePorts.take(benchCluster.endpoints().size())) {
            benchCluster.kill(urls.size());
            benchCluster.start(urls.size(), "--protocols=consul", "--consul-listen-urls=tcp://" + HOST + ":" + port);
            urls.add("http://" + HOST + ":" + port);
        }
        return String.join(",", urls);
    }

    private static List<Measurement> measure(List<Client> clients, double seconds) throws IOException {
        long fromNanos = System.nanoTime();
        long rounds = 0;
        double trueSeconds;
        do {
            TimedWait.pause(PAUSE_SECONDS);
            trueSeconds = (System.nanoTime() - fromNanos) / 1e9;
            for (Client client : clients) {
                client.count(trueSeconds);
            }
            rounds++;
        } while (trueSeconds < seconds);
        List<Measurement> measurements = new ArrayList<>();
        measurements.add(Measurement.informational("look-ups of each kind", (double) rounds));
        measurements.add(Measurement.informational("true age at the end, s", trueSeconds));
        clients.forEach(client -> client.addResults(measurements));
        return measurements;
    }

    private static Duration overSdk(ServiceView view) throws IOException {
        require(view.pick().host().equals(ADDRESS));
        return view.age();
    }

    private static Duration overHttp(HttpClient http, int port) throws IOException, InterruptedException {
        URI uri = URI.create("http://" + HOST + ":" + port + "/v1/health/service/" + SERVICE + "?passing");
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(uri).timeout(LOOKUP_TIMEOUT).build(), HttpResponse.BodyHandlers.ofString());
        require(response.statusCode() == 200 && response.body().contains(ADDRESS));
        return Duration.ofMillis(
                response.headers().firstValueAsLong("X-Consul-LastContact").orElse(0));
    }

    @SuppressWarnings("AddressSelection") // The host is a literal loopback address.
    private static Duration overDns(int port) throws IOException {
        var resolver = new SimpleResolver(new InetSocketAddress(HOST, port));
        resolver.setTimeout(LOOKUP_TIMEOUT);
        var question = org.xbill.DNS.Record.newRecord(Name.fromString(SERVICE + ".service.consul."), Type.A, DClass.IN);
        require(resolver.send(Message.newQuery(question)).getSection(Section.ANSWER).stream()
                .anyMatch(answer -> answer.rdataToString().equals(ADDRESS)));
        return Duration.ZERO;
    }

    private static void require(boolean isFound) throws IOException {
        if (!isFound) {
            throw new IOException("the response lacks " + ADDRESS);
        }
    }

    /// The results of one kind of look-up.
    private static final class Client {
        private final String name;
        private final boolean statesAge;
        private final Lookup lookup;
        private long failures;
        private double statedSeconds;
        private double understatedSecondsMax;

        Client(String name, boolean statesAge, Lookup lookup) {
            this.name = name;
            this.statesAge = statesAge;
            this.lookup = lookup;
        }

        Optional<Duration> find() {
            try {
                return Optional.of(lookup.find());
            } catch (IOException | AlthingException _) {
                return Optional.empty();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return Optional.empty();
            }
        }

        void count(double trueSeconds) {
            Optional<Duration> age = find();
            if (age.isEmpty()) {
                failures++;
            } else {
                statedSeconds = age.get().toMillis() / 1e3;
                understatedSecondsMax = Math.max(understatedSecondsMax, trueSeconds - statedSeconds);
            }
        }

        void addResults(List<Measurement> measurements) {
            measurements.add(Measurement.lower(name + ": failed look-ups", (double) failures));
            if (statesAge) {
                measurements.add(Measurement.informational(name + ": stated age at the end, s", statedSeconds));
                measurements.add(Measurement.lower(name + ": stated age too low by at most, s", understatedSecondsMax));
            }
        }
    }
}
