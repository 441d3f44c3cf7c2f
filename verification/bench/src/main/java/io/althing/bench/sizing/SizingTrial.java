package io.althing.bench.sizing;

import io.althing.bench.client.EtcdClient;
import io.althing.bench.client.MemberMetrics;
import io.althing.bench.system.BenchCluster;
import io.althing.bench.system.SystemApi;
import io.althing.bench.trial.Measurement;
import io.althing.bench.trial.Scale;
import io.althing.bench.trial.Trial;
import io.althing.testkit.FreePorts;
import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Measures the memory and disk space that one item of each kind needs. It adds one kind after the
/// other, and divides the growth of the first member by the number of items. It measures no times,
/// so a busy machine gives the same results.
public final class SizingTrial implements Trial {
    private static final double MIB = 1 << 20;

    /// The memory and disk usage of the first member, in bytes.
    ///
    /// @param heap the heap in use after a full garbage collection
    /// @param quota the current data of all features, which counts against their quotas
    /// @param disk the size of the store's files, without the journal
    private record Footprint(double heap, double quota, double disk, double resident) {
        static Footprint of(BenchCluster benchCluster) throws IOException {
            List<String> first = benchCluster.endpoints().subList(0, 1);
            try (EtcdClient client = new EtcdClient(first.getFirst())) {
                // Defragmenting makes the store flush its data from memory to its files.
                MaintenanceGrpc.newBlockingStub(client.channel()).defragment(DefragmentRequest.getDefaultInstance());
            }
            return new Footprint(
                    benchCluster.liveHeapBytes(0),
                    MemberMetrics.sum(first, "althing_feature_stored_bytes"),
                    MemberMetrics.sum(first, "etcd_mvcc_db_total_size_in_bytes"),
                    benchCluster.usage(0).residentBytes());
        }
    }

    @Override
    public String label() {
        return "sizing";
    }

    @Override
    public String title(Scale scale) {
        return String.format(
                Locale.ROOT,
                "bytes for each of up to %,d items, with values of %,d B",
                scale.loadProfile().keys(),
                scale.loadProfile().valueBytes());
    }

    @Override
    public Set<SystemApi> apis() {
        return EnumSet.of(SystemApi.ALTHING);
    }

    @Override
    public List<Measurement> run(BenchCluster benchCluster, Scale scale) throws IOException {
        List<Integer> ports = FreePorts.take(2);
        String zooKeeper = "127.0.0.1:" + ports.get(0);
        String consul = "127.0.0.1:" + ports.get(1);
        benchCluster.kill(0);
        benchCluster.start(
                0,
                "--protocols=zookeeper,consul",
                "--zookeeper-listen-urls=tcp://" + zooKeeper,
                "--consul-listen-urls=tcp://" + consul);
        benchCluster.awaitServing();
        try (SampleData data =
                new SampleData(benchCluster.endpoints().getFirst(), zooKeeper, consul, scale.loadProfile())) {
            data.awaitServed();
            List<Measurement> measurements = new ArrayList<>(totals("at the start", Footprint.of(benchCluster)));
            // The first half of the items is not measured. It fills the caches, which have fixed sizes.
            for (SampleData.Kind kind : data.kinds()) {
                data.add(kind, 0);
            }
            Footprint before = Footprint.of(benchCluster);
            for (SampleData.Kind kind : data.kinds()) {
                int count = data.add(kind, 1);
                Footprint after = Footprint.of(benchCluster);
                measurements.addAll(List.of(
                        growth(kind.name() + ": heap", after.heap() - before.heap(), count),
                        growth(kind.name() + ": quota", after.quota() - before.quota(), count),
                        growth(kind.name() + ": disk", after.disk() - before.disk(), count)));
                before = after;
            }
            measurements.addAll(totals("at the end", before));
            return measurements;
        }
    }

    /// Returns the growth per item, but at least 0. A kind that uses no space may appear to free a
    /// few bytes.
    private static Measurement growth(String name, double bytes, int count) {
        return Measurement.lower(name + ", B", Math.max(0, Math.rint(bytes / count)));
    }

    private static List<Measurement> totals(String when, Footprint footprint) {
        return List.of(
                Measurement.lower(when + ": heap, MiB", footprint.heap() / MIB),
                Measurement.lower(when + ": resident, MiB", footprint.resident() / MIB),
                Measurement.lower(when + ": store, MiB", footprint.disk() / MIB));
    }
}
