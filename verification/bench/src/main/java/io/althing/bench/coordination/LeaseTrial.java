package io.althing.bench.coordination;

import io.althing.bench.client.ClosedLoop;
import io.althing.bench.client.EtcdClient;
import io.althing.bench.client.EtcdClients;
import io.althing.bench.client.TimedWait;
import io.althing.bench.client.Timing;
import io.althing.bench.client.UnaryResponse;
import io.althing.bench.load.LoadProfile;
import io.althing.bench.system.BenchCluster;
import io.althing.bench.trial.Measurement;
import io.althing.bench.trial.Scale;
import io.althing.bench.trial.Trial;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/// Measures how fast many leases are granted, and how long it takes to renew each of them once.
/// That time limits how many leases a cluster can keep alive.
public final class LeaseTrial implements Trial {
    /// The TTL of the leases. It exceeds the time that granting all leases takes, so that none
    /// expires before it is renewed.
    private static final int TTL_SECONDS = 600;
    private static final double LIMIT_SECONDS = 300;
    private static final double MIB = 1 << 20;

    @Override
    public String label() {
        return "leases";
    }

    @Override
    public String title(Scale scale) {
        LoadProfile loadProfile = scale.loadProfile();
        return String.format(
                Locale.ROOT,
                "%,d leases of %d s, %d connections, %d outstanding",
                scale.leases(),
                TTL_SECONDS,
                loadProfile.connections(),
                loadProfile.outstanding());
    }

    @Override
    public List<Measurement> run(BenchCluster benchCluster, Scale scale) throws IOException {
        long[] leases = new long[scale.leases()];
        try (EtcdClients etcdClients =
                EtcdClients.connect(benchCluster, Math.min(scale.loadProfile().connections(), leases.length))) {
            double grantSeconds = ClosedLoop.run(
                    "granting leases",
                    leases.length,
                    scale.loadProfile().outstanding(),
                    LIMIT_SECONDS,
                    number -> grant(etcdClients.of(number), TTL_SECONDS)
                            .thenAccept(granted -> leases[number] = granted.getID()));
            long fromNanos = System.nanoTime();
            int gone = keepAlive(etcdClients, leases);
            double keepSeconds = Timing.secondsSince(fromNanos);
            return List.of(
                    Measurement.higher("grants/s", leases.length / grantSeconds),
                    Measurement.higher("keepalives/s", leases.length / keepSeconds),
                    Measurement.lower("all kept alive once, s", keepSeconds),
                    Measurement.lower("leases that expired before that", gone),
                    Measurement.lower("resident, MiB", benchCluster.usage().residentBytes() / MIB));
        }
    }

    static CompletableFuture<LeaseGrantResponse> grant(EtcdClient etcdClient, long seconds) {
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setTTL(seconds).build();
        return UnaryResponse.to(answer -> etcdClient.leases().leaseGrant(request, answer));
    }

    /// Renews every lease once, and returns the number of leases that had already expired.
    private static int keepAlive(EtcdClients etcdClients, long[] leases) throws IOException {
        List<LeaseKeepAlive> streams = new ArrayList<>();
        int count = etcdClients.all().size();
        for (int i = 0; i < count; i++) {
            streams.add(new LeaseKeepAlive(etcdClients.of(i), leases, i, count).begin());
        }
        int gone = 0;
        for (LeaseKeepAlive stream : streams) {
            gone += TimedWait.get("keeping leases alive", LIMIT_SECONDS, stream.end);
        }
        return gone;
    }
}
