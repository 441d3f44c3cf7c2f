package io.althing.server.bootstrap;

import io.althing.backup.Backup;
import io.althing.backup.storage.BackupStorage;
import io.althing.cli.diagnostics.MetricsSample;
import io.althing.node.encryption.FileCipher;
import io.althing.node.transport.ClusterInfo;
import io.althing.server.config.BackupOptions;
import io.althing.server.config.ServerConfig;
import io.althing.store.StoreView;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.cluster.MemberRecord;
import io.althing.store.engine.FileErrors;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Looks for other copies of a cluster's data, before one member continues alone with its own.
///
/// @param old the identity that the member has had so far
record OtherCopies(ServerConfig config, ClusterBootstrap old) {
    private static final System.Logger LOG = System.getLogger(OtherCopies.class.getName());
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /// Refuses to continue while another member runs. That member may have newer writes, and
    /// clients could write to two clusters afterwards. This includes a member that was forced
    /// to form its own cluster first.
    ///
    /// @param store the data with which this member would continue
    void requireNoRunningMember(StoreView store) throws IOException {
        List<String> running = new ArrayList<>();
        try (InitialPeers peers = InitialPeers.of(config)) {
            for (MemberRecord member : store.membership().members().values()) {
                if (member.id() != old.self().value()
                        && Collections.disjoint(member.peerUrls(), config.urls().advertisePeer())
                        && peers.ask(member.peerUrls(), TIMEOUT) instanceof ClusterInfo info
                        && !info.isApplicant()) {
                    running.add(member.name() + " at " + String.join(",", member.peerUrls())
                            + (info.clusterId() == old.clusterId()
                                    ? compareLogs(
                                            peers.metrics(member.peerUrls(), old.clusterId(), TIMEOUT), store.applied())
                                    : " (in another cluster by now)"));
                }
            }
        }
        if (!running.isEmpty()) {
            throw new IOException("these members are running: " + String.join(", ", running)
                    + ". Nothing was changed. Force the cluster at the member with the newest log, or you lose writes."
                    + " To see the writes, run `althing ctl history compare "
                    + config.storage().directory()
                    + "`; if the others have no leader, stop one, copy its data directory here, and add the path of"
                    + " that copy. To continue with this member's data, stop the others, and try again");
        }
    }

    /// Compares the ends of two logs by Raft's rule for elections.
    ///
    /// @param page the other member's metrics; empty if it has not sent them
    private static String compareLogs(String page, AppliedPosition own) {
        MetricsSample metrics = MetricsSample.read(page);
        long term = (long) metrics.sum("althing_raft_last_term");
        long index = (long) metrics.sum("althing_raft_last_index");
        if (index == 0) {
            return "";
        }
        boolean isNewer = term == own.term() ? index > own.index() : term > own.term();
        return " (its log is " + (isNewer ? "NEWER than" : "not newer than") + " this member's: term " + term
                + " and index " + index + ", against term " + own.term() + " and index " + own.index() + ")";
    }

    /// Warns if the backup has entries that the member lacks. The new cluster writes into another
    /// folder, so these entries stay.
    void reportNewerBackup(StoreView store) {
        if (!(config.backup() instanceof BackupOptions options)) {
            return;
        }
        try (BackupStorage storage = options.location().open()) {
            var backup = new Backup(storage, old.clusterId(), FileCipher.NONE);
            long endIndex = backup.catalog().endIndex();
            if (endIndex > store.applied().index()) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "event=backup_is_newer backup_index={0} own_index={1} note=\"the backup keeps entries that this"
                                + " member lacks; to see their writes, run `althing ctl history compare` with the"
                                + " location of the backup and --cluster {2}\"",
                        Long.toString(endIndex),
                        Long.toString(store.applied().index()),
                        backup.cluster());
            }
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "event=backup_not_compared reason=\"{0}\"", FileErrors.explain(e));
        }
    }
}
