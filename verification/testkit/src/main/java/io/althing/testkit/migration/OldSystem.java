package io.althing.testkit.migration;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.admin.Permission;
import io.althing.client.error.CompactedException;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Get;
import io.althing.client.kv.Keys;
import io.althing.testkit.TestCluster;
import io.althing.testkit.peer.KeyValueServers;
import io.althing.testkit.peer.PeerServers;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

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
    private final KeyValueServers launcher;
    private PeerServers servers;

    private OldSystem(Kind kind, int size, Path folder) throws IOException {
        this.kind = kind;
        this.size = size;
        this.launcher = new KeyValueServers(size);
        this.servers = launch(folder.resolve(kind.label()));
    }

    /// Starts the members, and returns when they serve.
    public static OldSystem start(Kind kind, int size, Path folder) throws IOException {
        var system = new OldSystem(kind, size, folder);
        try {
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

    private List<String> addresses() {
        return servers.endpoints();
    }

    private PeerServers launch(Path folder) throws IOException {
        // With Consul's shortest timeouts, a busy machine causes elections.
        int multiplier = size == 1 ? 1 : 3;
        return switch (kind) {
            case ETCD -> launcher.etcd(folder, ForeignPrograms.find("etcd"), "--bcrypt-cost=4");
            case ZOOKEEPER -> launcher.zooKeeper(folder, "-Xmx2g", "-XX:TieredStopAtLevel=" + (size == 1 ? 1 : 4));
            case CONSUL ->
                launcher.consul(folder, ForeignPrograms.find("consul"), """
                    performance { raft_multiplier = %d }
                    raft_snapshot_threshold = 500000
                    limits { http_max_conns_per_client = 20000 }
                    acl { enabled = true, default_policy = "deny", tokens { master = "%s", agent = "%s" } }
                    """.formatted(multiplier, SECRET, SECRET));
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
        return IntStream.range(0, size).filter(this::leads).findFirst().orElse(-1);
    }

    private boolean leads(int member) {
        return Stream.of(
                        "\netcd_server_is_leader 1",
                        "Mode: leader",
                        "Mode: standalone",
                        '"' + launcher.peerAddress(member) + '"')
                .anyMatch(status(member)::contains);
    }

    private String status(int member) {
        return KeyValueServers.send(
                servers.port(member),
                switch (kind) {
                    case ETCD -> KeyValueServers.ETCD_STATUS;
                    case ZOOKEEPER -> KeyValueServers.ZOOKEEPER_STATUS;
                    case CONSUL -> KeyValueServers.CONSUL_STATUS;
                });
    }

    /// Consul removes a killed server from its voters, and adds it again when it has caught up.
    private boolean hasAllVoters() {
        String request = "GET /v1/operator/raft/configuration HTTP/1.0\r\nX-Consul-Token: " + SECRET + "\r\n\r\n";
        return kind != Kind.CONSUL
                || KeyValueServers.send(servers.port(0), request).split("\"Voter\": ?true", -1).length > size;
    }

    /// Waits until each member knows a leader.
    public void awaitMembers() {
        servers.awaitServing();
    }

    /// Kills the leader, and starts it again when the others have elected a new one.
    public void killLeader() throws IOException {
        Polling.await("all members vote", Duration.ofMinutes(10), this::hasAllVoters);
        Polling.await(kind.label() + " has a leader", () -> leader() >= 0);
        int leader = Math.max(0, leader());
        servers.kill(leader);
        Polling.await(kind.label() + " has a new leader", () -> size == 1 || leader() >= 0);
        servers.restart(leader);
        Polling.await(kind.label() + " has a leader", () -> leader() >= 0);
    }

    /// Kills all members, and starts them again without their data, as after the loss of the disks.
    public void comeBackEmpty(Path folder) throws IOException {
        close();
        servers = launch(Files.createTempDirectory(folder, "empty"));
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
        servers.close();
    }
}
