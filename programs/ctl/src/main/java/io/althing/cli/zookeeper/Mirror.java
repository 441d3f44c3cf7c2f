package io.althing.cli.zookeeper;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Copies the tree of an ensemble to the cluster, and then its changes.
final class Mirror {
    /// The pause between two full comparisons of the trees is at least this many times as long as
    /// the last comparison took.
    private static final int COMPARISON_PAUSE = 10;

    private final Ensemble ensemble;
    private final ClusterTree cluster;
    private final ZnodeWriter writer;

    Mirror(Ensemble ensemble, ClusterTree cluster, ZnodeWriter writer) {
        this.ensemble = ensemble;
        this.cluster = cluster;
        this.writer = writer;
    }

    /// Makes the cluster's tree equal to the ensemble's tree, and returns the number of nodes in
    /// it.
    long copyAll() throws IOException {
        long nodes = new TreeComparison(ensemble, cluster, writer::apply).run();
        writer.flush();
        return nodes;
    }

    /// Copies changes continuously. Returns only when changes may have been missed.
    ///
    /// @param period the time between full comparisons of the trees, which are needed because
    ///     ZooKeeper does not report ACL changes. The time is extended if a comparison takes more
    ///     than a tenth of it.
    /// @param copied is called after each batch of changes that has modified the cluster's tree
    void follow(Duration period, Runnable copied) throws IOException, InterruptedException {
        long dueNanos = System.nanoTime() + period.toNanos();
        while (true) {
            Duration left = Duration.ofNanos(dueNanos - System.nanoTime());
            EnsembleChanges.Batch batch = ensemble.changes().take(left);
            long before = writer.written() + writer.deletions();
            if (batch.isIncomplete()) {
                return;
            }
            long begun = System.nanoTime();
            if (begun - dueNanos >= 0) {
                copyAll();
                long ended = System.nanoTime();
                dueNanos = ended + Math.max(period.toNanos(), COMPARISON_PAUSE * (ended - begun));
            } else {
                copy(List.copyOf(batch.paths()));
            }
            if (writer.written() + writer.deletions() > before) {
                copied.run();
            }
        }
    }

    /// Copies the current state of these nodes, and deletes those that no longer exist in the
    /// ensemble.
    ///
    /// @param paths the paths of the nodes, with parents before their children
    private void copy(List<String> paths) throws IOException {
        List<String> missing = new ArrayList<>();
        for (String path : paths) {
            ensemble.find(path).filter(ZnodeSource::isIncluded).ifPresentOrElse(writer::write, () -> missing.add(path));
        }
        missing.reversed().forEach(writer::delete);
        writer.flush();
    }
}
