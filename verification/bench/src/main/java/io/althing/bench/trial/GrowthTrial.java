package io.althing.bench.trial;

import io.althing.bench.client.EtcdClient;
import io.althing.bench.client.Timing;
import io.althing.bench.load.BenchConnection;
import io.althing.bench.load.LoadGenerator;
import io.althing.bench.load.LoadProfile;
import io.althing.bench.load.RequestMix;
import io.althing.bench.system.BenchCluster;
import io.etcd.jetcd.api.RangeRequest;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/// A cluster with many keys: measures writes, memory, counting, paging, and the time to restart
/// after all members were killed.
public final class GrowthTrial implements Trial {
    private static final long FEW_KEYS = 10_000;
    private static final int READS = 50;
    private static final int PAGE = 500;
    private static final double MIB = 1 << 20;

    @Override
    public String label() {
        return "growth";
    }

    @Override
    public String title(Scale scale) {
        LoadProfile loadProfile = scale.loadProfile();
        return String.format(
                Locale.ROOT,
                "%,d keys of %d B, %d connections, %d outstanding",
                loadProfile.keys(),
                loadProfile.valueBytes(),
                loadProfile.connections(),
                loadProfile.outstanding());
    }

    @Override
    public List<Measurement> run(BenchCluster benchCluster, Scale scale) throws IOException {
        LoadProfile many = scale.loadProfile().of(RequestMix.PUT);
        LoadProfile few = many.withKeys(FEW_KEYS);
        List<BenchConnection> benchConnections = benchCluster.connect(many.connections(), many.valueBytes());
        double before;
        double after;
        double fillSeconds;
        try {
            before = LoadGenerator.run(few, benchConnections).perSecond();
            long fromNanos = System.nanoTime();
            LoadGenerator.fill(many, benchConnections);
            fillSeconds = Timing.secondsSince(fromNanos);
            after = LoadGenerator.run(many, benchConnections).perSecond();
        } finally {
            benchConnections.forEach(BenchConnection::close);
        }
        double filled = benchCluster.usage().residentBytes() / MIB;
        double count;
        double first;
        double page;
        try (EtcdClient etcdClient = new EtcdClient(benchCluster.endpoints().getFirst())) {
            double warmUp = many.warmUpSeconds();
            count = read(etcdClient, warmUp, EtcdClient.all().setCountOnly(true));
            first = read(etcdClient, warmUp, EtcdClient.all().setLimit(1));
            page = read(etcdClient, warmUp, EtcdClient.all().setLimit(PAGE));
        }
        double back = killAndStart(benchCluster);
        return List.of(
                Measurement.higher("puts/s with 10,000 keys", before),
                Measurement.higher("filled, puts/s", many.keys() / fillSeconds),
                Measurement.higher("puts/s with all keys", after),
                Measurement.higher("puts/s with all keys / with 10,000", after / before),
                Measurement.lower("resident, MiB", filled),
                Measurement.lower("count, ms", count),
                Measurement.lower("first key of all, ms", first),
                Measurement.lower("first 500 of all, ms", page),
                Measurement.lower("killed and started, s to the first put", back),
                Measurement.lower(
                        "resident after that, MiB", benchCluster.usage().residentBytes() / MIB));
    }

    private static double read(EtcdClient etcdClient, double warmUp, RangeRequest.Builder range) {
        RangeRequest request = range.build();
        return Timing.medianMillis(warmUp, READS, () -> etcdClient.kv().range(request));
    }

    private static double killAndStart(BenchCluster benchCluster) throws IOException {
        int members = benchCluster.endpoints().size();
        for (int i = 0; i < members; i++) {
            benchCluster.kill(i);
        }
        long fromNanos = System.nanoTime();
        for (int i = 0; i < members; i++) {
            benchCluster.start(i);
        }
        return StartupTrial.awaited(benchCluster.endpoints().getFirst(), fromNanos);
    }
}
