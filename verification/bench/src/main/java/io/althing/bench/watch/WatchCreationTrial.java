package io.althing.bench.watch;

import io.althing.bench.client.AsyncFailures;
import io.althing.bench.client.EtcdClients;
import io.althing.bench.client.MultiWatchStream;
import io.althing.bench.client.Timing;
import io.althing.bench.system.BenchCluster;
import io.althing.bench.trial.Measurement;
import io.althing.bench.trial.Scale;
import io.althing.bench.trial.Trial;
import io.etcd.jetcd.api.WatchCreateRequest;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/// Measures how fast watches are created, and how much memory each uses. This matters after the
/// loss of a member, when all its clients recreate their watches on the other members at once.
public final class WatchCreationTrial implements Trial {
    private static final double KIB = 1 << 10;

    @Override
    public String label() {
        return "watch-create";
    }

    @Override
    public String title(Scale scale) {
        return String.format(
                Locale.ROOT,
                "%,d watches of a key each, %d connections",
                scale.watchers(),
                scale.loadProfile().connections());
    }

    @Override
    public List<Measurement> run(BenchCluster benchCluster, Scale scale) throws IOException {
        List<WatchCreateRequest> watches = IntStream.range(0, scale.watchers())
                .mapToObj(i -> MultiWatchStream.of("watched-" + i))
                .toList();
        int connections = scale.loadProfile().connections();
        Round first = round(benchCluster, watches, connections);
        Round last = first;
        long fromNanos = System.nanoTime();
        while (Timing.secondsSince(fromNanos) < scale.loadProfile().warmUpSeconds()) {
            last = round(benchCluster, watches, connections);
        }
        return List.of(
                Measurement.higher("created/s", watches.size() / last.seconds()),
                Measurement.higher("created/s by members just started", watches.size() / first.seconds()),
                Measurement.lower("resident for each, KiB", first.takenBytes() / KIB / watches.size()));
    }

    private record Round(double seconds, long takenBytes) {}

    private static Round round(BenchCluster benchCluster, List<WatchCreateRequest> watches, int connections)
            throws IOException {
        AsyncFailures asyncFailures = new AsyncFailures();
        try (EtcdClients etcdClients = EtcdClients.connect(benchCluster, connections)) {
            long before = benchCluster.usage().residentBytes();
            long fromNanos = System.nanoTime();
            CompletableFuture<Void> created = etcdClients.watch(watches, _ -> {}, asyncFailures);
            asyncFailures.await(created, () -> "not all watches are created");
            double seconds = Timing.secondsSince(fromNanos);
            // The difference can be negative if other memory was freed meanwhile, so report at least 0.
            return new Round(seconds, Math.max(0, benchCluster.usage().residentBytes() - before));
        }
    }
}
