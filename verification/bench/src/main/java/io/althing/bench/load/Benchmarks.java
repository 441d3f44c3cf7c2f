package io.althing.bench.load;

import io.althing.bench.harness.Benchmark;
import io.althing.bench.harness.Load;
import io.althing.bench.harness.LoadSettings;
import io.althing.bench.harness.Traffic;
import io.althing.client.keys.TransactOptions;
import io.althing.testkit.process.ToolFlags;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The list of all loads. To add one, write a [Traffic] or a [Load], and name it here.
public final class Benchmarks {
    private static final String ETCDS = "etcd etcd36 etcd37";
    private static final List<Benchmark> ALL = new ArrayList<>();

    /// What some loads have in common. The first two components are separated by spaces.
    private record Group(String protocols, String peers, String flags) {
        Group with(String more) {
            return new Group(protocols, peers, (flags + " " + more).strip());
        }

        Group traffic(String name, String oneRequest, Traffic traffic) {
            return load(name, oneRequest, traffic);
        }

        Group load(String name, String description, Load load) {
            ALL.add(new Benchmark(name, description, words(protocols), words(peers), LoadSettings.of(flags), load));
            return this;
        }

        private static List<String> words(String text) {
            return text.isEmpty() ? List.of() : List.of(text.split(" ", -1));
        }
    }

    static {
        addKeys();
        addOtherTraffic();
        addScenarios();
        addFirstRequests();
    }

    private Benchmarks() {}

    public static List<Benchmark> all() {
        return List.copyOf(ALL);
    }

    public static Benchmark named(String name) {
        return ToolFlags.named(name, "load", ALL, Benchmark::name);
    }

    private static void addKeys() {
        var etcd = new Group("etcd", ETCDS, "");
        etcd.traffic("put", "writes a key", EtcdTraffic::puts)
                .traffic("create", "writes a new key", EtcdTraffic::creations)
                .traffic("guarded-put", "writes a key in a transaction with a condition", EtcdTraffic::guardedPuts)
                .traffic("get", "reads a key, linearizably", EtcdTraffic.gets(100, false))
                .traffic("stale-get", "reads a key from a member's own state", EtcdTraffic.gets(100, true))
                .traffic("mixed-90", "nine gets for each put", EtcdTraffic.gets(90, false))
                .traffic("mixed-50", "one get for each put", EtcdTraffic.gets(50, false))
                .traffic("count", "counts all keys", EtcdTraffic.ranges(all -> all.setCountOnly(true)))
                .traffic("page", "reads the first 500 keys", EtcdTraffic.ranges(all -> all.setLimit(500)))
                .traffic("lease", "grants and revokes a lease", EtcdTraffic::leases)
                .traffic("watch-each", "a put reaches the watch of its key", EtcdTraffic::watchedPuts);
        etcd.with("--keys 1 --outstanding 1").traffic("fan-out", "a put reaches all watches", EtcdTraffic::watchedPuts);
        new Group("zookeeper", "zookeeper", "--keys 1000")
                .traffic("znode-write", "writes a node", ZooKeeperTraffic::writes)
                .traffic("znode-read", "reads a node", ZooKeeperTraffic::reads)
                .traffic("session", "a session creates a node, changes servers and ends", ZooKeeperTraffic::sessions);
        new Group("consul", "consul", "--outstanding 63")
                .traffic("consul-put", "writes a key", HttpTraffic::consulPuts);
    }

    private static void addOtherTraffic() {
        String single = "--members 1 --outstanding 32";
        new Group("nacos", "nacos", single)
                .traffic("nacos-publish", "publishes a file", HttpTraffic::nacosPublications);
        new Group("apollo", "apollo", single).traffic("apollo-read", "reads 1 KB", HttpTraffic::apolloReads);
        new Group("seata", "seata", single)
                .traffic("seata", "commits and confirms one TCC branch", TransactionTraffic::seata);
        new Group("kubernetes", "kube-apiserver", single)
                .traffic("kubernetes", "writes a ConfigMap of 1 KB", HttpTraffic::configMapWrites)
                .with("--keys 10000 --outstanding 8")
                .traffic("kubernetes-list", "lists all ConfigMaps", HttpTraffic::configMapLists);
        new Group("redis", "redis redis-unsynced", "--outstanding 32")
                .traffic("redis-lock", "acquires and releases a lock, or a Redlock", LockTraffic::redis);
        new Group("sdk", ETCDS + " zookeeper", "--outstanding 32")
                .traffic("lock", "acquires and releases each system's best lock; try --keys 1", LockTraffic::best);
        new Group("sdk", "kafka kafka-unsynced rocketmq", "--outstanding 100 --value-bytes 1024")
                .traffic("messages", "a message reaches its consumer", SubscriberTraffic::messages);
        new Group("sdk", "", "--outstanding 64 --keys 10000")
                .traffic("tcc", "commits and confirms three TCC branches", TransactionTraffic::tcc)
                .traffic("transact", "transfers between two keys", TransactionTraffic.transfers(options -> options))
                .traffic(
                        "transact-locking",
                        "the same, pessimistically",
                        TransactionTraffic.transfers(TransactOptions::pessimistic));
        new Group("sdk", "", "--outstanding 1")
                .traffic("config-release", "a release reaches all subscribers", SubscriberTraffic::releases)
                .traffic("registry", "a changed instance reaches all subscribers", SubscriberTraffic::instances);
    }

    private static void addScenarios() {
        List<Benchmark> parts =
                ALL.stream().filter(each -> MixedLoad.rate(each.name()) > 0).toList();
        String protocols =
                parts.stream().flatMap(each -> each.protocols().stream()).collect(Collectors.joining(" "));
        // It settles for long, because the JIT compilers get little CPU time at full speed. The rate is one that the
        // 20 servers of the peers can bear on two cores.
        new Group(protocols, "all", "--rate 420 --warm-up 120 --settle 90 --then-seconds 60")
                .load("mixed", "the traffic of all replaced systems at once", new MixedLoad(parts));
        new Group("sdk redis", "etcd-and-kafka", "--outstanding 2000 --keys 10000 --warm-up 90 --seconds 5")
                .load("flood", "a lock beside another user's floods", turn -> new FloodLoad(turn).run());
        new Group("etcd", ETCDS, "--warm-up 10")
                .load("recovery", "idle memory, a follower's restart, and a failover", RecoveryLoads::recovery)
                .with("--warm-up 45")
                .load("crash", "a restart after SIGKILL under puts", RecoveryLoads.crash(EtcdTraffic::puts))
                .with("--rate 3000")
                .load("restart", "a rolling restart under puts", new RollingRestartLoad(false))
                .load("restart-sdk", "the same with the SDK as the client", new RollingRestartLoad(true));
        new Group("etcd", "", "").load("newcomer", "a new member copies all keys", RecoveryLoads::newcomer);
        new Group("sdk", "ray", "--members 1 --seconds 2.5").load("tasks", "tasks, actors and objects", new TaskLoad());
        addLarge("etcd-keys", "etcd", 20_000_000, LargeItems::etcdKeys);
        addLarge("redis-keys", "redis", 10_000_000, LargeItems::redisKeys);
        addLarge("znodes", "zookeeper", 10_000_000, LargeItems::znodes);
        addLarge("messages", "sdk", 26_000_000, LargeItems::messages);
        addLarge("configmaps", "kubernetes", 2_000_000, LargeItems::configMaps);
    }

    private static void addFirstRequests() {
        List<Benchmark> parts = Stream.of(
                        "consul-put",
                        "znode-write",
                        "redis-lock",
                        "nacos-publish",
                        "apollo-read",
                        "seata",
                        "kubernetes",
                        "messages",
                        "lock",
                        "registry")
                .map(Benchmarks::named)
                .toList();
        new Group(
                        "etcd sdk consul zookeeper redis nacos apollo seata kubernetes",
                        "",
                        "--members 1 --outstanding 32 --rate 500 --warm-up 20")
                .load(
                        "first-requests",
                        "the slowest put beside each protocol's first requests",
                        new FirstRequestsLoad(parts));
    }

    private static void addLarge(String items, String protocol, int count, LargeDataLoad.Kind kind) {
        new Group(protocol, "", "--members 1 --outstanding 64 --value-bytes 100 --keys " + count)
                .load("large-" + items, "far more data than memory", new LargeDataLoad(kind));
    }
}
