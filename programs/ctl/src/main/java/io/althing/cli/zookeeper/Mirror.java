package io.althing.cli.zookeeper;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Copies the tree of an ensemble to the cluster, and then its changes.
final class Mirror {
    /// How much longer than a comparison the time to the next one is at least.
    private static final int COMPARISON_PAUSE = 10;

    private final Ensemble ensemble;
    private final ClusterTree cluster;
    private final ZnodeWriter writer;

    Mirror(Ensemble ensemble, ClusterTree cluster, ZnodeWriter writer) {
        this.ensemble = ensemble;
        this.cluster = cluster;
        this.writer = writer;
    }

    /// Makes the cluster's tree equal to that of the ensemble, and returns its number of nodes.
    long copyAll() throws IOException {
        long nodes = new TreeComparison(ensemble, cluster, writer::apply).run();
        writer.flush();
        return nodes;
    }

    /// Copies changes, and returns when some may have been missed.
    ///
    /// @param period after which the trees are compared again, because ensembles do not report changes
    ///     of ACLs. Longer if a comparison takes more than a tenth of it
    /// @param copied called after each change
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

    /// @param paths parents before their children
    private void copy(List<String> paths) throws IOException {
        List<String> missing = new ArrayList<>();
        for (String path : paths) {
            ensemble.find(path).filter(ZnodeSource::isIncluded).ifPresentOrElse(writer::write, () -> missing.add(path));
        }
        missing.reversed().forEach(writer::delete);
        writer.flush();
    }
}
