package io.althing.bench.system;

import io.althing.bench.client.MessageClient;
import io.althing.bench.harness.BenchCluster;
import io.althing.bench.harness.MeasuredSystem;
import io.althing.bench.load.HttpTraffic;
import io.althing.testkit.FreePorts;
import io.althing.testkit.peer.ApolloServer;
import io.althing.testkit.peer.GoBuild;
import io.althing.testkit.peer.KeyValueServers;
import io.althing.testkit.peer.MavenClassPath;
import io.althing.testkit.peer.NacosServer;
import io.althing.testkit.peer.PeerServers;
import io.althing.testkit.peer.RocketMqServers;
import io.althing.testkit.peer.SeataServer;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.tasks.RayHead;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.zookeeper.Version;

/// The systems that Althing replaces. Each JVM has the heap that its start script sets.
public final class PeerSystems {
    /// All replaced systems at once, each for its part of the mixed load.
    public static final String ALL = "all";

    /// etcd for locks beside Kafka for messages.
    public static final String ETCD_AND_KAFKA = "etcd-and-kafka";

    /// These servers open a port on all interfaces without authentication, so they run only if
    /// they are named.
    public static final List<String> EXPOSED = List.of("nacos", "seata", "rocketmq", ALL);

    /// The newest etcd if Go can build it, and otherwise the etcd on the path.
    public static final String NEWEST_ETCD = "newest-etcd";

    private interface Preparation {
        String version() throws IOException;
    }

    private interface Launcher {
        PeerServers start(Path folder, int servers) throws IOException;
    }

    /// @param isReplicated false if clients use only the last of the processes
    private record Peer(String kind, boolean isReplicated, Preparation preparation, Launcher launcher)
            implements MeasuredSystem {
        @Override
        public String prepare() throws IOException {
            return preparation.version();
        }

        @Override
        public BenchCluster start(Path folder, int members, List<String> protocols) throws IOException {
            if (!isReplicated && members > 1) {
                throw new IOException(kind + " runs here as one server: use --members 1 or --peers none");
            }
            PeerServers servers = launcher.start(folder, members);
            List<String> all = servers.endpoints();
            return new BenchCluster(kind, servers, _ -> isReplicated ? all : List.of(all.getLast()), null);
        }
    }

    private final Path module;

    public PeerSystems(Path checkout) {
        this.module = checkout.toAbsolutePath().resolve("verification/bench");
    }

    public MeasuredSystem named(String name) {
        return switch (name) {
            case ALL ->
                new SideBySide(List.of(
                        part("put", NEWEST_ETCD),
                        part("znode-write", "zookeeper"),
                        part("consul-put", "consul"),
                        part("redis-lock", "redis"),
                        part("messages", "kafka"),
                        part("nacos-publish", "nacos"),
                        part("apollo-read", "apollo"),
                        part("seata", "seata"),
                        part("kubernetes", "kube-apiserver")));
            case ETCD_AND_KAFKA -> new SideBySide(List.of(part("lock", NEWEST_ETCD), part("messages", "kafka")));
            default -> peer(name);
        };
    }

    private SideBySide.Part part(String load, String name) {
        Peer peer = peer(name);
        return new SideBySide.Part(load, peer, peer.isReplicated);
    }

    private Peer peer(String name) {
        boolean isSynced = !name.endsWith("-unsynced");
        String note = isSynced ? "" : " without syncs";
        return switch (name) {
            case "etcd", "etcd36", "etcd37", NEWEST_ETCD ->
                new Peer("etcd", true, () -> etcdVersion(name), (folder, size) -> etcd(name, folder, size));
            case "zookeeper" ->
                new Peer(
                        name,
                        true,
                        () -> "ZooKeeper " + Version.getVersion(),
                        (folder, size) -> new KeyValueServers(size).zooKeeper(folder, "-Xmx1000m"));
            case "consul" -> new Peer(name, true, () -> "Consul " + version(name), PeerSystems::consul);
            case "redis", "redis-unsynced" ->
                new Peer("redis", true, () -> redisVersion() + note, (folder, size) -> redis(folder, size, isSynced));
            case "kafka", "kafka-unsynced" ->
                new Peer(
                        "kafka", true, () -> download("Kafka") + note, (folder, size) -> kafka(folder, size, isSynced));
            case "rocketmq" -> new Peer(name, false, () -> download("RocketMQ"), (folder, _) -> rocketMq(folder));
            case "seata" -> new Peer(name, false, () -> download("Seata"), (folder, _) -> SeataServer.start(folder));
            case "nacos" ->
                new Peer(name, false, () -> "Nacos " + NacosServer.version(), (folder, _) -> NacosServer.start(folder));
            case "apollo" ->
                new Peer(
                        name,
                        false,
                        () -> "Apollo " + ApolloServer.version(),
                        (folder, _) -> ApolloServer.withReleases(
                                folder, HttpTraffic.APOLLO_APPLICATIONS, HttpTraffic.APOLLO_ITEMS));
            case "kube-apiserver" ->
                new Peer(
                        name,
                        false,
                        () -> name + " " + version(name) + " on " + etcdVersion(NEWEST_ETCD),
                        (folder, _) -> kubernetes(folder));
            // Ray has no server besides the node that the load starts.
            case "ray" -> new Peer(name, false, PeerSystems::rayVersion, (folder, _) -> new PeerServers(folder));
            default -> throw new IllegalArgumentException("unknown peer " + name);
        };
    }

    private static String version(String program) throws IOException {
        return PeerServers.version(PeerServers.installed(program));
    }

    private static String download(String title) throws IOException {
        return title + " " + MavenClassPath.of(title.toLowerCase(Locale.ROOT)).version();
    }

    private static String rayVersion() throws IOException {
        if (!RayHead.isInstalled()) {
            throw new IOException("python3 cannot import Ray: pip install ray");
        }
        return "Ray";
    }

    private Path etcdProgram(String name) throws IOException {
        if (name.equals(NEWEST_ETCD)) {
            try {
                return etcdProgram("etcd37");
            } catch (IOException e) {
                System.out.println(
                        "warning: the etcd on the path is used, because 3.7 cannot be built: " + e.getMessage());
                return etcdProgram("etcd");
            }
        }
        if (name.equals("etcd")) {
            return PeerServers.installed(name);
        }
        // Go skips the work if the program from an earlier run is current.
        Path program = module.resolve("target/peers/" + name);
        GoBuild.build(module.resolve("peers/" + name), program);
        return program;
    }

    private String etcdVersion(String name) throws IOException {
        Path program = etcdProgram(name);
        if (!program.startsWith(module)) {
            return "etcd " + PeerServers.version(program);
        }
        String required = Files.readString(module.resolve("peers/" + program.getFileName() + "/go.mod"));
        return required.replaceFirst("(?s).*?go\\.etcd\\.io/etcd/server/v3 v(\\S+).*", "etcd $1");
    }

    private PeerServers etcd(String name, Path folder, int size) throws IOException {
        return new KeyValueServers(size).etcd(folder, etcdProgram(name), "--quota-backend-bytes=" + (8L << 30));
    }

    private static PeerServers consul(Path folder, int size) throws IOException {
        return new KeyValueServers(size)
                .consul(folder, PeerServers.installed("consul"), "performance { raft_multiplier = 1 }");
    }

    public static Path redisProgram() throws IOException {
        return PeerServers.installed("valkey-server", "redis-server");
    }

    private static String redisVersion() throws IOException {
        return (redisProgram().endsWith("valkey-server") ? "Valkey " : "Redis ") + PeerServers.version(redisProgram());
    }

    private static PeerServers redis(Path folder, int size, boolean isSynced) throws IOException {
        var servers = new PeerServers(folder);
        for (int port : FreePorts.take(size)) {
            Path data = Files.createDirectory(folder.resolve("data-" + port));
            servers.add(
                    port,
                    ChildProgram.of(redisProgram(), "--bind", "127.0.0.1", "--port", "" + port, "--dir", "" + data)
                            .arguments(
                                    "--save", "", "--appendonly", isSynced ? "yes" : "no", "--appendfsync", "always"));
        }
        return servers.awaitServing();
    }

    /// Each server is both controller and broker, and a write needs a majority of the replicas.
    private static PeerServers kafka(Path folder, int size, boolean isSynced) throws IOException {
        List<Integer> ports = FreePorts.take(2 * size);
        String voters = IntStream.range(0, size)
                .mapToObj(i -> i + "@127.0.0.1:" + ports.get(size + i))
                .collect(Collectors.joining(","));
        String shared = """
                process.roles=broker,controller
                controller.quorum.voters=%s
                controller.listener.names=CONTROLLER
                listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT
                min.insync.replicas=%s
                offsets.topic.replication.factor=%s
                offsets.topic.num.partitions=1
                group.initial.rebalance.delay.ms=0
                %s
                """.formatted(voters, size / 2 + 1, size, isSynced ? "log.flush.interval.messages=1" : "");
        var servers = new PeerServers(folder);
        for (int i = 0; i < size; i++) {
            Path data = Files.createDirectories(folder.resolve("m" + i));
            Files.writeString(
                    data.resolve("meta.properties"), "version=1\ncluster.id=AAAAAAAAAAAAAAAAAAAAAQ\nnode.id=" + i);
            String own = "node.id=%s\nlog.dirs=%s\nlisteners=PLAINTEXT://127.0.0.1:%s,CONTROLLER://127.0.0.1:%s"
                    .formatted(i, data, ports.get(i), ports.get(size + i));
            Path settings = Files.writeString(folder.resolve("m" + i + ".properties"), shared + own);
            servers.add(
                    ports.get(i),
                    ChildProgram.jdk("java", "-Xmx1g", "-Xms1g", "-XX:+UseG1GC")
                            .arguments(
                                    "-cp", MavenClassPath.of("kafka").entries(), "kafka.Kafka", settings.toString()));
        }
        return servers.awaitServing();
    }

    /// With a memory-mapped file, each sync would write megabytes if the kernel uses large pages.
    public static PeerServers rocketMq(Path folder) throws IOException {
        String settings = "flushDiskType=SYNC_FLUSH\nwriteWithoutMmap=true";
        return new RocketMqServers(MavenClassPath.of("rocketmq"), settings, List.of("-Xmx2g"))
                .startWithProxy(folder, MessageClient.TOPIC, "bench");
    }

    private PeerServers kubernetes(Path folder) throws IOException {
        int port = FreePorts.take(1).getFirst();
        PeerServers servers = etcd(NEWEST_ETCD, folder, 1);
        return servers.add(port, kubeApiServer("http://" + servers.endpoints().getFirst(), port, folder))
                .awaitServing();
    }

    /// Writes the files that kube-apiserver needs into the folder, and returns its command.
    public static ChildProgram kubeApiServer(String etcdUrl, int port, Path folder) throws IOException {
        Files.writeString(folder.resolve("tokens"), HttpTraffic.KUBERNETES_TOKEN + ",admin,admin,system:masters\n");
        try {
            byte[] key = KeyPairGenerator.getInstance("EC")
                    .generateKeyPair()
                    .getPrivate()
                    .getEncoded();
            Files.writeString(
                    folder.resolve("key"),
                    "-----BEGIN %s-----\n%s\n-----END %1$s-----\n"
                            .formatted("PRIVATE KEY", Base64.getMimeEncoder().encodeToString(key)));
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot create a key for service accounts", e);
        }
        return ChildProgram.of(
                        "kube-apiserver",
                        "--etcd-servers=" + etcdUrl,
                        "--cert-dir=.",
                        "--bind-address=127.0.0.1",
                        "--secure-port=" + port,
                        "--advertise-address=192.0.2.1",
                        "--endpoint-reconciler-type=none",
                        "--service-account-key-file=apiserver.key",
                        "--service-account-signing-key-file=key",
                        "--service-account-issuer=https://localhost",
                        "--token-auth-file=tokens",
                        "--service-cluster-ip-range=10.96.0.0/16")
                .in(folder);
    }
}
