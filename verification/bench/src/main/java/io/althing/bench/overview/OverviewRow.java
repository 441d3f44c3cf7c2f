package io.althing.bench.overview;

import static io.althing.bench.harness.LoadSetting.MEMBERS;
import static io.althing.bench.harness.LoadSetting.SECONDS;
import static io.althing.bench.harness.LoadSetting.SETTLE;
import static io.althing.bench.harness.LoadSetting.THEN_RATE;
import static io.althing.bench.harness.LoadSetting.THEN_SECONDS;
import static io.althing.bench.harness.LoadSetting.WARM_UP;

import io.althing.bench.harness.LoadSetting;
import io.althing.bench.harness.LoadSettings;
import io.althing.bench.load.Benchmarks;
import io.althing.bench.load.MixedLoad;
import io.althing.bench.system.PeerSystems;
import java.util.List;
import java.util.stream.Stream;

/// One row of the overview: the same load on Althing and on another system.
///
/// The lengths of the turns keep a complete run at about an hour. A peer in a JVM never gets a
/// shorter turn than Althing, so a short turn can only put Althing at a disadvantage.
///
/// @param peer the name of the other system
/// @param ourWarmUp the seconds before Althing is measured
record OverviewRow(String name, String title, String load, String peer, int members, int ourWarmUp, int peerWarmUp) {
    /// The rows that repeat one request.
    static final List<OverviewRow> TRAFFIC = List.of(
            new OverviewRow("etcd", "etcd: puts", "put", PeerSystems.NEWEST_ETCD, 3, 60, 10),
            new OverviewRow("zookeeper", "ZooKeeper: writes", "znode-write", "zookeeper", 3, 60, 60),
            new OverviewRow("consul", "Consul: writes of keys", "consul-put", "consul", 3, 40, 10),
            new OverviewRow("nacos", "Nacos: writes of files", "nacos-publish", "nacos", 1, 15, 45),
            new OverviewRow("apollo", "Apollo: reads", "apollo-read", "apollo", 1, 15, 35),
            new OverviewRow("redis", "Redis: locks", "redis-lock", "redis", 1, 25, 10),
            new OverviewRow("redlock", "Redlock: locks", "redis-lock", "redis", 3, 60, 10),
            new OverviewRow("kafka", "Kafka: messages", "messages", "kafka", 3, 40, 55),
            new OverviewRow("seata", "Seata: transactions", "seata", "seata", 1, 60, 60),
            new OverviewRow("kubernetes", "kube-apiserver: writes", "kubernetes", "kube-apiserver", 1, 20, 10));

    static final OverviewRow MIXED =
            new OverviewRow("mixed", "All features at once", "mixed", PeerSystems.ALL, 3, 120, 180);
    static final OverviewRow RECOVERY =
            new OverviewRow("recovery", "Recovery", "recovery", PeerSystems.NEWEST_ETCD, 3, 10, 10);
    static final OverviewRow RESTART =
            new OverviewRow("restart", "Rolling restart", "restart", PeerSystems.NEWEST_ETCD, 3, 45, 8);

    /// The mixed load runs first, because it also warms up the clients of the others.
    static final List<OverviewRow> ALL = Stream.of(List.of(MIXED), TRAFFIC, List.of(RECOVERY, RESTART))
            .flatMap(List::stream)
            .toList();

    private static final double SETTLE_SECONDS = 60;

    // The names of the two turns of a row.
    static final String OURS = "althing";
    static final String PEER = "peer";

    /// The peer comes first. If it is missing, Althing's turn would be of no use.
    static final List<String> SIDES = List.of(PEER, OURS);

    /// Of the two rows with locks, only the replicated one is compared with the mixed load.
    boolean isInMix() {
        return !name.equals("redis");
    }

    /// Returns the settings of a turn, with all times multiplied by `scale`.
    LoadSettings settings(String side, double scale) {
        LoadSettings settings = Benchmarks.named(load)
                .defaults()
                .with(MEMBERS, members)
                .with(WARM_UP, side.equals(OURS) ? ourWarmUp : peerWarmUp);
        if (TRAFFIC.contains(this)) {
            // A member returns memory within a minute after full speed, which is no part of an ordinary load. The
            // peers with a short warm-up have no JIT compiler, and need no time to settle.
            double settle = side.equals(OURS) ? SETTLE_SECONDS : peerWarmUp;
            settings = settings.with(THEN_RATE, MixedLoad.rate(load)).with(SETTLE, settle);
        }
        for (LoadSetting time : List.of(WARM_UP, SECONDS, SETTLE, THEN_SECONDS)) {
            settings = settings.with(time, scale * settings.get(time));
        }
        return settings;
    }
}
