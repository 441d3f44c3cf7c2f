package io.althing.bench.watch;

import com.google.protobuf.ByteString;
import io.althing.bench.client.AsyncFailures;
import io.althing.bench.client.EtcdClient;
import io.althing.bench.client.EtcdClients;
import io.althing.bench.client.LatencyRecorder;
import io.althing.bench.load.BenchConnection;
import io.althing.bench.load.LoadGenerator;
import io.althing.bench.load.LoadProfile;
import io.althing.bench.load.RequestMix;
import io.althing.bench.system.BenchCluster;
import io.althing.bench.trial.Measurement;
import io.althing.bench.trial.Scale;
import io.althing.bench.trial.Trial;
import io.etcd.jetcd.api.WatchCreateRequest;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/// Measures the rate and latency of events where each key has one watcher. A member must not scan
/// all watches for each change.
public final class WatchPerKeyTrial implements Trial {
    @Override
    public String label() {
        return "watch-each";
    }

    @Override
    public String title(Scale scale) {
        return String.format(
                Locale.ROOT,
                "%,d keys of %d B with a watch each, %d connections, %d puts outstanding",
                scale.watchers(),
                scale.loadProfile().valueBytes(),
                scale.loadProfile().connections(),
                scale.loadProfile().outstanding());
    }

    @Override
    public List<Measurement> run(BenchCluster benchCluster, Scale scale) throws IOException {
        LoadProfile loadProfile = scale.loadProfile().of(RequestMix.PUT).withKeys(scale.watchers());
        List<ByteString> keys = IntStream.range(0, scale.watchers())
                .mapToObj(i -> EtcdClient.bytes("watched-" + i))
                .toList();
        TimestampedValues timestampedValues = new TimestampedValues(loadProfile.valueBytes());
        AsyncFailures asyncFailures = new AsyncFailures();
        PendingEvents pendingEvents = new PendingEvents();
        LatencyRecorder events = new LatencyRecorder("events");
        try (EtcdClients watchers = EtcdClients.connect(benchCluster, loadProfile.connections());
                EtcdClients writers = EtcdClients.connect(benchCluster, loadProfile.connections())) {
            List<WatchCreateRequest> watches = keys.stream()
                    .map(key -> WatchCreateRequest.newBuilder().setKey(key).build())
                    .toList();
            asyncFailures.await(
                    watchers.watch(
                            watches,
                            new DeliveryCheck(keys.size(), events, pendingEvents, asyncFailures),
                            asyncFailures),
                    () -> "not all watches are created");
            List<BenchConnection> benchConnections = writers.all().stream()
                    .<BenchConnection>map(each ->
                            new TimestampedWrites(each, keys, timestampedValues, 1, pendingEvents, asyncFailures))
                    .toList();
            LoadGenerator.run(loadProfile, benchConnections, events);
            pendingEvents.awaitNone(asyncFailures);
            return List.of(
                    Measurement.higher("events/s", events.perSecond()),
                    Measurement.lower("request of a put to its event p50, ms", events.millis(50)),
                    Measurement.lower("request of a put to its event p99, ms", events.millis(99)),
                    // This is always 0, because a missing event would have failed the trial above.
                    Measurement.informational("events missing at the end", 0));
        }
    }
}
