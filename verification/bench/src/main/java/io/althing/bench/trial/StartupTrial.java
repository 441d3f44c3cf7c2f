package io.althing.bench.trial;

import io.althing.bench.client.EtcdClient;
import io.althing.bench.client.TimedWait;
import io.althing.bench.client.Timing;
import io.althing.bench.system.BenchCluster;
import io.etcd.jetcd.api.PutResponse;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Measures how long a new cluster needs until it accepts a write.
public final class StartupTrial implements Trial {
    private static final int ANSWER_SECONDS = 5;
    private static final double LIMIT_SECONDS = 300;

    @Override
    public String label() {
        return "start";
    }

    @Override
    public String title(Scale scale) {
        return "a new cluster";
    }

    @Override
    public List<Measurement> run(BenchCluster benchCluster, Scale scale) throws IOException {
        String first = benchCluster.endpoints().getFirst();
        for (int i = 0; i < benchCluster.endpoints().size(); i++) {
            benchCluster.kill(i);
            benchCluster.erase(i);
        }
        long fromNanos = System.nanoTime();
        for (int i = 0; i < benchCluster.endpoints().size(); i++) {
            benchCluster.start(i);
        }
        return List.of(
                Measurement.lower("s from the start of its members to the first put", awaited(first, fromNanos)));
    }

    /// Retries a put until it succeeds, and returns the seconds since `fromNanos`. Each attempt
    /// uses a new connection, because an existing one would back off longer after each failure.
    public static double awaited(String endpoint, long fromNanos) throws IOException {
        TimedWait.until("a first put", LIMIT_SECONDS, () -> put(endpoint), _ -> true);
        return Timing.secondsSince(fromNanos);
    }

    private static PutResponse put(String endpoint) {
        try (EtcdClient etcdClient = new EtcdClient(endpoint)) {
            return etcdClient
                    .kvOnce()
                    .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS)
                    .put(EtcdClient.put("first", EtcdClient.ALL));
        }
    }
}
