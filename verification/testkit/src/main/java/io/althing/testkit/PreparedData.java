package io.althing.testkit;

import io.althing.testkit.process.FileTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;

/// Caches the data directories of a freshly started cluster, so that tests can copy them instead of
/// forming a new cluster. The data is created once per JVM for each cluster size.
final class PreparedData {
    private static final Map<Integer, TestCluster> BY_SIZE = new HashMap<>();

    private PreparedData() {}

    static void copyTo(ClusterLayout layout) {
        TestCluster original = original(layout.size);
        layout.isNew = false;
        if (layout.size > 1) {
            // Reuse the original's peer ports, because the copied data contains the addresses at which the members
            // find each other.
            layout.peerPorts = original.layout().peerPorts;
        }
        try {
            FileTrees.copy(original.layout().root, layout.root);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot copy the data of a new cluster", e);
        }
    }

    private static synchronized TestCluster original(int size) {
        return BY_SIZE.computeIfAbsent(size, _ -> {
            TestCluster cluster = TestCluster.start(size).closedAtExit();
            for (int member = 0; member < size; member++) {
                cluster.kill(member);
            }
            return cluster;
        });
    }
}
