package io.althing.bench.watch;

import com.google.protobuf.ByteString;
import io.althing.bench.client.AsyncFailures;
import io.althing.bench.client.EtcdClient;
import io.althing.bench.client.EtcdClients;
import io.althing.bench.client.LatencyRecorder;
import io.althing.bench.client.MultiWatchStream;
import io.althing.bench.load.BenchConnection;
import io.althing.bench.load.LoadGenerator;
import io.althing.bench.load.LoadProfile;
import io.althing.bench.load.LoadResult;
import io.althing.bench.load.RequestMix;
import io.althing.bench.system.BenchCluster;
import io.althing.bench.trial.Measurement;
import io.althing.bench.trial.Scale;
import io.althing.bench.trial.Trial;
import io.etcd.jetcd.api.WatchCreateRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/// Imitates the requests that Kubernetes API servers send to etcd. They update objects that have
/// not changed since they were read, watch all objects of a kind with previous values, and list
/// them in pages.
public final class KubernetesTrial implements Trial {
    private static final int OBJECTS_MAX = 5_000;
    private static final int OBJECT_BYTES = 2 << 10;
    private static final int WATCHERS = 10;
    private static final ByteString FROM = EtcdClient.bytes("/registry/pods/");
    private static final ByteString END = EtcdClient.bytes("/registry/pods0");

    @Override
    public String label() {
        return "kubernetes";
    }

    @Override
    public String title(Scale scale) {
        return String.format(
                Locale.ROOT,
                "%,d objects of 2 KiB, %d watchers of all, one lister, %d connections, %d updates outstanding",
                objects(scale),
                WATCHERS,
                scale.loadProfile().connections(),
                scale.loadProfile().outstanding());
    }

    private static int objects(Scale scale) {
        return (int) Math.min(scale.loadProfile().keys(), OBJECTS_MAX);
    }

    @Override
    public List<Measurement> run(BenchCluster benchCluster, Scale scale) throws IOException {
        int objects = objects(scale);
        LoadProfile loadProfile = scale.loadProfile().of(RequestMix.GUARDED_PUT).withKeys(objects);
        List<ByteString> keys = IntStream.range(0, objects)
                .mapToObj(i -> EtcdClient.bytes("/registry/pods/ns/" + i))
                .toList();
        TimestampedValues timestampedValues = new TimestampedValues(OBJECT_BYTES);
        AsyncFailures asyncFailures = new AsyncFailures();
        PendingEvents pendingEvents = new PendingEvents();
        LatencyRecorder events = new LatencyRecorder("events");
        LatencyRecorder lists = new LatencyRecorder("lists");
        try (EtcdClients watchers = EtcdClients.connect(benchCluster, WATCHERS);
                EtcdClients writers = EtcdClients.connect(benchCluster, loadProfile.connections());
                EtcdClients listers = EtcdClients.connect(benchCluster, 1)) {
            watch(watchers, objects, events, pendingEvents, asyncFailures);
            List<BenchConnection> benchConnections = writers.all().stream()
                    .<BenchConnection>map(each -> new TimestampedWrites(
                            each, keys, timestampedValues, WATCHERS, pendingEvents, asyncFailures))
                    .toList();
            LoadGenerator.fill(loadProfile, benchConnections);
            PagedLister pagedLister = new PagedLister(listers.first(), FROM, END, objects, lists, asyncFailures);
            pagedLister.start();
            LoadResult updates = LoadGenerator.run(loadProfile, benchConnections, both(events, lists));
            pagedLister.stop();
            pendingEvents.awaitNone(asyncFailures);
            return List.of(
                    Measurement.higher("updates/s", updates.perSecond()),
                    Measurement.lower("update p99, ms", updates.millis(99)),
                    Measurement.informational(
                            "conflicts, %", 100.0 * updates.errors() / (updates.answers() + updates.errors())),
                    Measurement.lower("request of a write to its event p99, ms", events.millis(99)),
                    Measurement.lower("list of all p50, ms", lists.millis(50)));
        }
    }

    private static void watch(
            EtcdClients watchers,
            int objects,
            LatencyRecorder events,
            PendingEvents pendingEvents,
            AsyncFailures asyncFailures)
            throws IOException {
        WatchCreateRequest watch = WatchCreateRequest.newBuilder()
                .setKey(FROM)
                .setRangeEnd(END)
                .setPrevKv(true)
                .build();
        List<CompletableFuture<Void>> created = new ArrayList<>();
        for (EtcdClient each : watchers.all()) {
            DeliveryCheck deliveryCheck = new DeliveryCheck(objects, events, pendingEvents, asyncFailures);
            created.add(MultiWatchStream.open(each, List.of(watch), deliveryCheck, asyncFailures));
        }
        asyncFailures.await(
                CompletableFuture.allOf(created.toArray(CompletableFuture[]::new)),
                () -> "not all watches are created");
    }

    private static LoadGenerator.MeasurementListener both(LatencyRecorder events, LatencyRecorder lists) {
        return new LoadGenerator.MeasurementListener() {
            @Override
            public void begins() {
                events.begins();
                lists.begins();
            }

            @Override
            public boolean hasResults() {
                return events.hasResults() && lists.hasResults();
            }

            @Override
            public void ends() {
                events.ends();
                lists.ends();
            }
        };
    }
}
