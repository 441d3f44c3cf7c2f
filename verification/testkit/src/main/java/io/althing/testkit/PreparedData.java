package io.althing.testkit;

import io.althing.testkit.process.FileTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;

/// The data directories of a new cluster of each size, which are created once in a JVM.
final class PreparedData {
    private static final Map<Integer, TestCluster> BY_SIZE = new HashMap<>();

    private PreparedData() {}

    static void copyTo(ClusterLayout layout) {
        TestCluster original = original(layout.size);
        layout.isNew = false;
        if (layout.size > 1) {
            // The data contains the addresses at which the members find each other.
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
