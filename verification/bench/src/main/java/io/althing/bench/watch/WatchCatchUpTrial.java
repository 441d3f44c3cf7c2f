package io.althing.bench.watch;

import io.althing.bench.client.AsyncFailures;
import io.althing.bench.client.EtcdClient;
import io.althing.bench.client.EtcdClients;
import io.althing.bench.client.MultiWatchStream;
import io.althing.bench.client.PartialWatchResponse;
import io.althing.bench.client.Timing;
import io.althing.bench.load.RequestMix;
import io.althing.bench.system.BenchCluster;
import io.althing.bench.trial.Measurement;
import io.althing.bench.trial.Scale;
import io.althing.bench.trial.Trial;
import io.althing.client.concurrent.Background;
import io.etcd.jetcd.api.WatchCreateRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Measures how fast watchers receive events that they missed during a long disconnection.
public final class WatchCatchUpTrial implements Trial {
    private static final int WATCHERS = 10;

    @Override
    public String label() {
        return "catch-up";
    }

    @Override
    public String title(Scale scale) {
        return String.format(
                Locale.ROOT,
                "%d watchers of all %,d puts of %d B",
                WATCHERS,
                scale.loadProfile().keys(),
                scale.loadProfile().valueBytes());
    }

    @Override
    public List<Measurement> run(BenchCluster benchCluster, Scale scale) throws IOException {
        long puts = scale.loadProfile().keys();
        benchCluster.fill(scale.loadProfile().of(RequestMix.PUT));
        WatchCreateRequest watch = WatchCreateRequest.newBuilder()
                .setKey(EtcdClient.ALL)
                .setRangeEnd(EtcdClient.ALL)
                .setStartRevision(1)
                .build();
        AsyncFailures asyncFailures = new AsyncFailures();
        try (EtcdClients etcdClients = EtcdClients.connect(benchCluster, WATCHERS)) {
            if (etcdClients
                            .first()
                            .kv()
                            .range(EtcdClient.all().setCountOnly(true).build())
                            .getCount()
                    != puts) {
                throw new IOException("not all of " + puts + " puts succeeded");
            }
            List<CompletableFuture<Void>> ends = new ArrayList<>();
            long fromNanos = System.nanoTime();
            for (EtcdClient etcdClient : etcdClients.all()) {
                Reader reader = new Reader(puts, asyncFailures);
                Background.logFailure(MultiWatchStream.open(etcdClient, List.of(watch), reader, asyncFailures));
                ends.add(reader.end);
            }
            asyncFailures.await(
                    CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new)),
                    () -> "not all of " + puts + " puts are received by each of " + WATCHERS + " watchers");
            double seconds = Timing.secondsSince(fromNanos);
            return List.of(
                    Measurement.higher("events/s", WATCHERS * puts / seconds),
                    Measurement.lower("s until all have caught up", seconds));
        }
    }

    /// Counts the events of one watcher, and checks that their revisions increase.
    private static final class Reader implements Consumer<PartialWatchResponse.Put> {
        final CompletableFuture<Void> end = new CompletableFuture<>();
        private final AsyncFailures asyncFailures;
        private long missing;
        private long revision;

        Reader(long puts, AsyncFailures asyncFailures) {
            this.missing = puts;
            this.asyncFailures = asyncFailures;
        }

        @Override
        public void accept(PartialWatchResponse.Put put) {
            long next = put.modRevision();
            if (next <= revision) {
                asyncFailures.fail("the event of revision " + next + " came after that of " + revision, null);
            }
            revision = next;
            missing--;
            if (missing == 0) {
                end.complete(null);
            }
        }
    }
}
