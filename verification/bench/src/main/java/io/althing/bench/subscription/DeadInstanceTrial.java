package io.althing.bench.subscription;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.bench.client.SdkClients;
import io.althing.bench.client.TimedWait;
import io.althing.bench.system.BenchCluster;
import io.althing.bench.system.SystemApi;
import io.althing.bench.trial.Measurement;
import io.althing.bench.trial.Scale;
import io.althing.bench.trial.Trial;
import io.althing.client.discovery.InstanceOptions;
import io.althing.client.discovery.ServiceView;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.HdrHistogram.Histogram;

/// Kills a process that has registered many service instances, and measures how long a client still
/// picks them.
public final class DeadInstanceTrial implements Trial {
    /// The number of the process's instances in each service. With more, some could stay for a
    /// while, because the registry treats the loss of most instances as a network fault.
    private static final int INSTANCES_OF_SERVICE = 5;

    private static final Duration TTL = Duration.ofSeconds(10);
    private static final double LIMIT_SECONDS = 120;

    @Override
    public String label() {
        return "dead-instances";
    }

    @Override
    public String title(Scale scale) {
        return String.format(
                Locale.ROOT,
                "a process with %,d instances with a TTL of %d s is killed",
                scale.waiters(),
                TTL.toSeconds());
    }

    @Override
    public Set<SystemApi> apis() {
        return EnumSet.of(SystemApi.ALTHING);
    }

    @Override
    public List<Measurement> run(BenchCluster benchCluster, Scale scale) throws IOException {
        try (SdkClients clients = new SdkClients()) {
            clients.connect(benchCluster.endpoints(), SdkClients.options());
            clients.awaitServed(client -> client.services().names());
            Removals removals = new Removals(scale.waiters());
            int services = Math.ceilDiv(scale.waiters(), INSTANCES_OF_SERVICE);
            for (int i = 0; i < services; i++) {
                String service = InstanceHolder.service(i, services);
                TimedWait.get(
                        "registering an instance that stays",
                        LIMIT_SECONDS,
                        clients.of(0)
                                .serviceAdmin()
                                .register(InstanceOptions.of(service, "10.0.0.2", 1))
                                .future());
                removals.follow(clients.of(0).services().subscribe(service));
            }
            Process process = InstanceHolder.start(benchCluster.endpoints(), services, scale.waiters(), TTL);
            try {
                TimedWait.get("registering the instances", LIMIT_SECONDS, removals.registered);
                TimedWait.pause(scale.loadProfile().warmUpSeconds());
                removals.killedNanos = System.nanoTime();
            } finally {
                process.destroyForcibly();
            }
            TimedWait.get("the removal of all instances", LIMIT_SECONDS, removals.all);
            return removals.results();
        }
    }

    /// Records when the killed process's instances disappear from the client's views.
    private static final class Removals {
        final CompletableFuture<Void> registered = new CompletableFuture<>();
        final CompletableFuture<Void> all = new CompletableFuture<>();
        volatile long killedNanos;

        private final int count;

        @GuardedBy("this")
        private final Histogram micros = new Histogram(3);

        private int present;

        Removals(int count) {
            this.count = count;
        }

        void follow(ServiceView view) {
            int[] before = {0};
            view.onChange(instances -> {
                int now = (int) instances.stream()
                        .filter(instance -> instance.id().startsWith(InstanceHolder.ID))
                        .count();
                change(now - before[0]);
                before[0] = now;
            });
        }

        private synchronized void change(int more) {
            present += more;
            if (present == count) {
                registered.complete(null);
            }
            if (killedNanos != 0 && more < 0) {
                micros.recordValueWithCount((System.nanoTime() - killedNanos) / 1_000, -more);
                if (present == 0) {
                    all.complete(null);
                }
            }
        }

        synchronized List<Measurement> results() {
            double p99 = micros.getValueAtPercentile(99) / 1e3;
            return List.of(
                    Measurement.lower(
                            "from the kill until clients avoid it, p50 ms", micros.getValueAtPercentile(50) / 1e3),
                    Measurement.lower("p99 ms", p99),
                    Measurement.lower("later than its TTL, p99 ms", Math.max(0, p99 - TTL.toMillis())));
        }
    }
}
