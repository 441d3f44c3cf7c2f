package io.althing.testkit.migration;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.admin.Permission;
import io.althing.client.error.CompactedException;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Get;
import io.althing.client.kv.Keys;
import io.althing.testkit.FreePorts;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.RunningProgram;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/// A cluster of etcd, ZooKeeper or Consul as processes. etcd and Consul run with authentication, so
/// that a switch can make them read-only for the application's user.
public final class OldSystem implements AutoCloseable {
    /// The password of etcd's users, and Consul's management token.
    public static final String SECRET = "5ec2e700-0000-4000-8000-000000000001";

    private static final String APP_TOKEN = "5ec2e700-0000-4000-8000-000000000002";

    /// The systems from which a live migration can copy.
    public enum Kind {
        ETCD,
        ZOOKEEPER,
        CONSUL;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final Kind kind;
    private final int size;
    private final List<Integer> ports;
    private final List<ChildProgram> programs = new ArrayList<>();
    private final List<RunningProgram> running = new ArrayList<>();

    private OldSystem(Kind kind, int size) throws IOException {
        this.kind = kind;
        this.size = size;
        this.ports = FreePorts.take(3 * size);
    }

    /// Starts the members, and returns when they serve.
    public static OldSystem start(Kind kind, int size, Path folder) throws IOException {
        var system = new OldSystem(kind, size);
        try {
            for (int i = 0; i < size; i++) {
                Path own = Files.createDirectories(folder.resolve(kind.label() + i));
                system.programs.add(system.program(i, own).logTo(folder.resolve(kind.label() + i + ".log")));
                system.running.add(system.programs.get(i).start());
            }
            Polling.await(kind.label() + " has a leader", () -> system.leader() >= 0);
            system.secure();
            return system;
        } catch (IOException | RuntimeException e) {
            system.close();
            throw e;
        }
    }

    public Kind kind() {
        return kind;
    }

    private String address(int member, int use) {
        return "127.0.0.1:" + ports.get(use * size + member);
    }

    private List<String> addresses() {
        return IntStream.range(0, size).mapToObj(i -> address(i, 0)).toList();
    }

    private String joined(IntFunction<String> part, String separator) {
        return IntStream.range(0, size).mapToObj(part).collect(Collectors.joining(separator));
    }

    private ChildProgram program(int i, Path own) throws IOException {
        return switch (kind) {
            case ETCD ->
                ChildProgram.of(
                        ForeignPrograms.find("etcd"),
                        "--name=m" + i,
                        "--data-dir=" + own,
                        "--bcrypt-cost=4",
                        "--listen-client-urls=http://" + address(i, 0),
                        "--advertise-client-urls=http://" + address(i, 0),
                        "--listen-peer-urls=http://" + address(i, 1),
                        "--initial-advertise-peer-urls=http://" + address(i, 1),
                        "--initial-cluster=" + joined(each -> "m" + each + "=http://" + address(each, 1), ","));
            case ZOOKEEPER -> {
                Files.writeString(own.resolve("myid"), Integer.toString(i + 1));
                String servers = size == 1
                        ? ""
                        : joined(
                                each -> "server." + (each + 1) + "=" + address(each, 1) + ":"
                                        + ports.get(2 * size + each),
                                "\n");
                Path file = Files.writeString(own.resolve("zoo.cfg"), """
                        tickTime=2000
                        initLimit=60
                        syncLimit=10
                        admin.enableServer=false
                        dataDir=%s
                        clientPortAddress=127.0.0.1
                        clientPort=%d
                        %s
                        """.formatted(own, ports.get(i), servers));
                ChildProgram server = ChildProgram.java(QuorumPeerMain.class, file.toString());
                yield (size == 1 ? server.shortLived() : server).jvmOptions("-Xmx2g");
            }
            case CONSUL ->
                ChildProgram.of(
                        ForeignPrograms.find("consul"),
                        "agent",
                        "-server",
                        "-node=m" + i,
                        "-data-dir=" + own,
                        "-bind=127.0.0.1",
                        "-log-level=warn",
                        "-hcl",
                        """
                    bootstrap_expect = %d
                    retry_join = ["%s"]
                    retry_interval = "1s"
                    disable_update_check = true
                    ports { http = %d, server = %d, serf_lan = %d, serf_wan = -1, dns = -1 }
                    performance { raft_multiplier = %d }
                    raft_snapshot_threshold = 500000
                    limits { http_max_conns_per_client = 20000 }
                    acl { enabled = true, default_policy = "deny", tokens { master = "%s", agent = "%s" } }
                    """.formatted(
                                        size,
                                        address(0, 2),
                                        ports.get(i),
                                        ports.get(size + i),
                                        ports.get(2 * size + i),
                                        // With the shortest timeouts, a busy machine causes elections.
                                        size == 1 ? 1 : 3,
                                        SECRET,
                                        SECRET));
        };
    }

    private static Althing etcd(List<String> addresses, String user) {
        var options = AlthingOptions.defaults().timeout(Duration.ofSeconds(20)).lazily();
        return Althing.connect(addresses, user.isEmpty() ? options : options.login(user, SECRET));
    }

    private void secure() throws IOException {
        if (kind == Kind.ETCD) {
            try (Althing etcd = etcd(addresses(), "")) {
                for (String name : List.of("root", "app")) {
                    etcd.access().addRole(name).await();
                    etcd.access().addUser(name, SECRET).await();
                    etcd.access().grantRole(name, name).await();
                }
                etcd.access()
                        .grant(
                                "app",
                                new Permission(Permission.Kind.READWRITE, Keys.between(Bytes.of("a"), Bytes.of("b"))))
                        .await();
                etcd.access().enable().await();
            }
        } else if (kind == Kind.CONSUL) {
            try (var consul = new ConsulStoreClient(addresses(), SECRET)) {
                String rules = Stream.of("key", "session", "node")
                        .map(each -> each + "_prefix \\'\\' { policy = \\'write\\' }")
                        .collect(Collectors.joining("\\n"));
                Polling.await(
                        "Consul has its ACLs",
                        () -> succeeds(
                                () -> consul.send("PUT", "acl/policy", "{'Name':'app','Rules':'" + rules + "'}")));
                consul.send("PUT", "acl/token", "{'SecretID':'" + APP_TOKEN + "','Policies':[{'Name':'app'}]}");
            }
        }
    }

    private static boolean succeeds(Callable<?> call) {
        try {
            return !Boolean.FALSE.equals(call.call());
        } catch (Exception _) {
            return false;
        }
    }

    private int leader() {
        return IntStream.range(0, size)
                .filter(i -> succeeds(() -> leads(i)))
                .findFirst()
                .orElse(-1);
    }

    private boolean leads(int member) throws IOException {
        return Stream.of(
                        "\netcd_server_is_leader 1", "Mode: leader", "Mode: standalone", '"' + address(member, 1) + '"')
                .anyMatch(status(member)::contains);
    }

    private String status(int member) throws IOException {
        return send(
                member,
                switch (kind) {
                    case ETCD -> "GET /metrics HTTP/1.0\r\n\r\n";
                    case ZOOKEEPER -> "srvr";
                    case CONSUL -> "GET /v1/status/leader HTTP/1.0\r\n\r\n";
                });
    }

    /// Consul removes a killed server from its voters, and adds it again when it has caught up.
    private boolean hasAllVoters() throws IOException {
        String request = "GET /v1/operator/raft/configuration HTTP/1.0\r\nX-Consul-Token: " + SECRET + "\r\n\r\n";
        return kind != Kind.CONSUL || send(0, request).split("\"Voter\": ?true", -1).length > size;
    }

    private String send(int member, String request) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), ports.get(member))) {
            socket.setSoTimeout(5_000);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /// Waits until each member knows a leader.
    public void awaitMembers() {
        for (int member : IntStream.range(0, size).toArray()) {
            Polling.await(
                    "a member of " + kind.label() + " serves again",
                    Duration.ofMinutes(5),
                    () -> succeeds(() -> Stream.of("\netcd_server_has_leader 1", "Mode: ", "\"127.0.0.1:")
                            .anyMatch(status(member)::contains)));
        }
    }

    /// Kills the leader, and starts it again when the others have elected a new one.
    public void killLeader() throws IOException {
        Polling.await("all members vote", Duration.ofMinutes(10), () -> succeeds(this::hasAllVoters));
        Polling.await(kind.label() + " has a leader", () -> leader() >= 0);
        int leader = Math.max(0, leader());
        ChildProgram.kill(running.get(leader).process());
        Polling.await(kind.label() + " has a new leader", () -> size == 1 || leader() >= 0);
        running.set(leader, programs.get(leader).start());
        Polling.await(kind.label() + " has a leader", () -> leader() >= 0);
    }

    /// Kills all members, and starts them again without their data, as after the loss of the disks.
    public void comeBackEmpty(Path folder) throws IOException {
        close();
        for (int i = 0; i < size; i++) {
            running.set(
                    i,
                    program(i, Files.createTempDirectory(folder, "empty"))
                            .logTo(folder.resolve("empty" + i + ".log"))
                            .start());
        }
        Polling.await(kind.label() + " has a leader", () -> leader() >= 0);
        secure();
    }

    /// Connects to etcd as `root` or as `app`.
    public Althing etcd(String user) {
        return etcd(addresses(), user);
    }

    /// Deletes etcd's history. The other systems have none from which a follower could continue.
    public void compact() {
        if (kind == Kind.ETCD) {
            try (Althing etcd = etcd(addresses(), "root")) {
                etcd.kv().put("compacted", "").await();
                etcd.kv()
                        .compact(etcd.kv().put("compacted", "").await().revision())
                        .await();
            }
        }
    }

    /// Returns whether a watch could continue after a revision. Only etcd's watches can.
    public boolean hasHistory(long revision) {
        if (kind != Kind.ETCD) {
            return false;
        }
        try (Althing etcd = etcd(addresses(), "root")) {
            etcd.kv().get(Get.key("app/").atRevision(revision + 1)).await();
            return true;
        } catch (CompactedException _) {
            return false;
        }
    }

    /// Returns the options with which `ctl migrate` reaches this system.
    public List<String> options() {
        return Stream.concat(
                        Stream.of(kind.label(), "--from", String.join(",", addresses())),
                        switch (kind) {
                            case ETCD -> Stream.of("--from-user", "root");
                            case ZOOKEEPER -> Stream.of("--make-permanent");
                            case CONSUL -> Stream.<String>of();
                        })
                .toList();
    }

    /// Connects as the application, or as the administrator.
    public StoreClient connect(boolean isAdministrator) throws IOException {
        return switch (kind) {
            case ETCD -> new EtcdStoreClient(etcd(addresses(), isAdministrator ? "root" : "app"));
            case ZOOKEEPER -> new ZooKeeperStoreClient(String.join(",", addresses()));
            case CONSUL -> new ConsulStoreClient(addresses(), isAdministrator ? SECRET : APP_TOKEN);
        };
    }

    /// Connects to an Althing cluster with this system's protocol.
    public StoreClient connect(TestCluster cluster) throws IOException {
        return switch (kind) {
            case ETCD -> new EtcdStoreClient(etcd(cluster.urls(), ""));
            case ZOOKEEPER -> new ZooKeeperStoreClient(String.join(",", cluster.protocolAddresses("zookeeper")));
            case CONSUL -> new ConsulStoreClient(cluster.protocolAddresses("consul"), "");
        };
    }

    @Override
    public void close() {
        running.forEach(each -> ChildProgram.kill(each.process()));
    }
}
