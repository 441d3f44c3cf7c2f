package io.althing.bench.system;

import io.althing.testkit.FreePorts;
import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/// Starts a cluster on this machine from a program that accepts etcd's flags: etcd or Althing.
final class EtcdLauncher {
    private static final long QUOTA_BYTES = 8L << 30;

    private final List<Integer> ports;
    private final int members;

    private EtcdLauncher(int members) throws IOException {
        this.members = members;
        this.ports = FreePorts.take(2 * members);
    }

    /// Starts a cluster, and waits until it serves.
    ///
    /// @param command the command that starts a member, without its flags
    static BenchCluster start(SystemApi systemApi, Path folder, int members, List<String> command) throws IOException {
        return start(systemApi, folder, members, command, _ -> List.of());
    }

    /// Starts a cluster with additional flags, and waits until it serves.
    ///
    /// @param flags returns the additional flags for each member's index, which starts at 0
    static BenchCluster start(
            SystemApi systemApi, Path folder, int members, List<String> command, IntFunction<List<String>> flags)
            throws IOException {
        EtcdLauncher all = new EtcdLauncher(members);
        BenchCluster benchCluster = new BenchCluster(systemApi, folder, EtcdConnection::plain, HealthPage::isGood);
        for (int i = 0; i < members; i++) {
            List<String> member = new ArrayList<>(command);
            member.addAll(all.flags(i, folder));
            member.addAll(flags.apply(i));
            benchCluster.add(all.endpoint(i), process(member));
        }
        return benchCluster.awaitServing();
    }

    /// Starts members of Althing for clients of ZooKeeper.
    static BenchCluster startForZooKeeper(Path folder, int members, List<String> command) throws IOException {
        EtcdLauncher all = new EtcdLauncher(members);
        BenchCluster benchCluster =
                new BenchCluster(SystemApi.ZOOKEEPER, folder, ZooKeeperConnection::new, ZooKeeperConnection::serves);
        List<Integer> ports = FreePorts.take(members);
        for (int i = 0; i < members; i++) {
            String endpoint = "127.0.0.1:" + ports.get(i);
            List<String> member = new ArrayList<>(command);
            member.addAll(all.flags(i, folder));
            member.add("--protocols=zookeeper");
            member.add("--zookeeper-listen-urls=tcp://" + endpoint);
            benchCluster.add(endpoint, process(member));
        }
        return benchCluster.awaitServing();
    }

    /// Prepares a member's process with the environment that Althing's launcher sets. That
    /// environment has no effect on etcd.
    private static ChildProgram process(List<String> command) {
        return ChildProgram.of(command)
                .environment("MALLOC_ARENA_MAX", System.getenv().getOrDefault("MALLOC_ARENA_MAX", "2"));
    }

    private String endpoint(int member) {
        return "127.0.0.1:" + ports.get(member);
    }

    private String peer(int member) {
        return "http://127.0.0.1:" + ports.get(members + member);
    }

    private List<String> flags(int member, Path folder) {
        List<String> founders = new ArrayList<>();
        for (int i = 0; i < members; i++) {
            founders.add("m" + (i + 1) + "=" + peer(i));
        }
        String clients = "http://" + endpoint(member);
        return List.of(
                "--name=m" + (member + 1),
                "--data-dir=" + folder.resolve("m" + (member + 1)),
                "--listen-client-urls=" + clients,
                "--advertise-client-urls=" + clients,
                "--listen-peer-urls=" + peer(member),
                "--initial-advertise-peer-urls=" + peer(member),
                "--initial-cluster=" + String.join(",", founders),
                // Raise the storage quota, because a run would use up the default.
                "--quota-backend-bytes=" + QUOTA_BYTES);
    }
}
