package io.althing.compatibility;

import io.althing.server.AlthingServer;
import io.althing.testkit.EnabledFeatures;
import io.althing.testkit.FreePorts;
import io.althing.testkit.process.ClusterStart;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The data directories of a new cluster. Such a cluster needs two or three seconds until all
/// members accept ZooKeeper's requests; one with a copy of these directories accepts them at once.
final class NewCluster {
    private static final Map<Integer, NewCluster> BY_SIZE = new TreeMap<>();

    private final Path directory = Files.createTempDirectory("althing-new");
    private final List<Integer> peerPorts;

    private NewCluster(int size) throws IOException {
        peerPorts = FreePorts.take(size);
        Runtime.getRuntime().addShutdownHook(new Thread(this::delete));
        List<String> founders = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            founders.add("m" + i + "=http://127.0.0.1:" + peerPorts.get(i));
        }
        ClusterStart start = ClusterStart.inProcess();
        List<AlthingServer> members = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            List<String> flags = new ArrayList<>(flags(i, directory, peerPorts.get(i)));
            flags.add("--initial-cluster=" + String.join(",", founders));
            members.add(start(flags));
        }
        Polling.await(
                "all members accept ZooKeeper's requests",
                Duration.ofSeconds(60),
                () -> members.stream().allMatch(member -> EnabledFeatures.areComplete(member.member())));
        start.end();
        members.forEach(AlthingServer::stop);
    }

    static synchronized NewCluster of(int size) throws IOException {
        NewCluster known = BY_SIZE.get(size);
        if (known == null) {
            known = new NewCluster(size);
            BY_SIZE.put(size, known);
        }
        return known;
    }

    private void delete() {
        try {
            FileTrees.delete(directory);
        } catch (IOException e) {
            System.err.println("cannot delete " + directory + ": " + e);
        }
    }

    void copyTo(Path target) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(file -> !file.equals(directory)).toList()) {
                Files.copy(file, target.resolve(directory.relativize(file)));
            }
        }
    }

    /// The flags of a member that starts with a copy. Members of larger clusters know each other's
    /// ports, so only one copy of such a cluster can run at a time.
    List<String> flags(int member, Path copy) throws IOException {
        int peerPort = peerPorts.size() == 1 ? FreePorts.take(1).getFirst() : peerPorts.get(member);
        return flags(member, copy, peerPort);
    }

    private static List<String> flags(int member, Path directory, int peerPort) {
        return List.of(
                "--name=m" + member,
                "--data-dir=" + directory.resolve("m" + member),
                "--listen-client-urls=http://127.0.0.1:0",
                "--listen-peer-urls=http://127.0.0.1:" + peerPort);
    }

    private static AlthingServer start(List<String> flags) throws IOException {
        return AlthingEnsemble.start(flags, (reason, cause) -> {
            throw new AssertionError("a member halted: " + reason, cause);
        });
    }
}
