package io.althing.bench.coordination;

import io.althing.bench.client.EtcdClient;
import io.althing.bench.client.EtcdClients;
import io.althing.bench.client.TimedWait;
import io.althing.bench.load.LoadProfile;
import io.althing.bench.system.BenchCluster;
import io.althing.bench.system.SystemApi;
import io.althing.bench.trial.Measurement;
import io.althing.bench.trial.Scale;
import io.althing.bench.trial.Trial;
import io.etcd.jetcd.api.LeaseGrantResponse;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.HdrHistogram.Histogram;

/// A trial in which many clients compete for one lock. It uses either etcd's lock service or the
/// best lock of each system. A holder releases the lock at once and joins the queue again, so the
/// queue keeps its length.
public final class LockTrial implements Trial {
    private final boolean isOwn;

    /// Creates the trial.
    ///
    /// @param isOwn whether to use each system's best lock, such as Althing's native API, instead
    ///     of etcd's lock service
    public LockTrial(boolean isOwn) {
        this.isOwn = isOwn;
    }

    private static final int CLIENTS_PER_CONNECTION = 10;
    private static final int TTL_SECONDS = 60;
    private static final double GRANT_SECONDS = 60;

    @Override
    public String label() {
        return isOwn ? "hand-over" : "lock";
    }

    @Override
    public String title(Scale scale) {
        return String.format(
                Locale.ROOT,
                "%,d clients want one lock%s",
                scale.waiters(),
                isOwn ? ", with the best service of each system" : "");
    }

    @Override
    public Set<SystemApi> apis() {
        return isOwn
                ? EnumSet.of(SystemApi.ETCD, SystemApi.ALTHING, SystemApi.ZOOKEEPER)
                : EnumSet.of(SystemApi.ETCD, SystemApi.ALTHING);
    }

    @Override
    public List<Measurement> run(BenchCluster benchCluster, Scale scale) throws IOException {
        int connections = Math.ceilDiv(scale.waiters(), CLIENTS_PER_CONNECTION);
        LockHandovers queue = new LockHandovers();
        if (benchCluster.api() == SystemApi.ZOOKEEPER) {
            try (CuratorLocks curatorLocks = CuratorLocks.connect(benchCluster, connections)) {
                for (int i = 0; i < scale.waiters(); i++) {
                    queue.join(curatorLocks.lock(i));
                }
                return figures(queue, scale.loadProfile());
            }
        }
        if (isOwn && benchCluster.api() == SystemApi.ALTHING) {
            try (SdkLocks locks = SdkLocks.connect(benchCluster, connections)) {
                for (int i = 0; i < scale.waiters(); i++) {
                    queue.join(locks.lock(i));
                }
                return figures(queue, scale.loadProfile());
            }
        }
        try (EtcdClients etcdClients = EtcdClients.connect(benchCluster, connections)) {
            long ttl = TTL_SECONDS
                    + (long) (scale.loadProfile().warmUpSeconds()
                            + scale.loadProfile().seconds());
            for (int i = 0; i < scale.waiters(); i++) {
                EtcdClient etcdClient = etcdClients.of(i);
                LeaseGrantResponse lease =
                        TimedWait.get("granting a lease", GRANT_SECONDS, LeaseTrial.grant(etcdClient, ttl));
                queue.join(BenchLock.ofEtcd(etcdClient, lease.getID()));
            }
            return figures(queue, scale.loadProfile());
        }
    }

    private static List<Measurement> figures(LockHandovers queue, LoadProfile loadProfile) throws IOException {
        queue.measure(loadProfile.warmUpSeconds());
        queue.count();
        double seconds = queue.measure(loadProfile.seconds());
        while (queue.isEmpty() && seconds < GRANT_SECONDS) {
            seconds += queue.measure(loadProfile.seconds());
        }
        Histogram micros = queue.counted();
        if (micros.getTotalCount() == 0) {
            throw new IOException("no client got the lock within " + seconds + " s");
        }
        return List.of(
                Measurement.higher("hand-overs/s", micros.getTotalCount() / seconds),
                Measurement.lower("hand-over, p50 ms", micros.getValueAtPercentile(50) / 1e3),
                Measurement.lower("hand-over, p99 ms", micros.getValueAtPercentile(99) / 1e3));
    }
}
