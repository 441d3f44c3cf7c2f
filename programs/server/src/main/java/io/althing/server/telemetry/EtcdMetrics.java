package io.althing.server.telemetry;

import io.althing.node.Member;
import io.althing.node.StorageQuota;
import io.althing.node.metrics.NodeMetrics;
import io.althing.node.metrics.PeerTransferMetrics;
import io.althing.node.metrics.SnapshotTransferMetrics;
import io.althing.node.transport.NettyPeerNetwork;
import io.althing.node.transport.PeerTraffic;
import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.raft.membership.MemberId;
import io.althing.store.StoreView;
import io.althing.store.data.StoreSize;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/// Writes the member's metrics under etcd's names, so that dashboards and alerts for etcd keep
/// working.
public final class EtcdMetrics implements MetricsSource {
    /// The names and maturity stages of the feature gates of etcd 3.6. In etcd they switch parts
    /// of its own code. Althing has none of that code, so all are reported as disabled.
    private static final Map<String, String> FEATURE_GATES = new TreeMap<>(Map.of(
            "AllAlpha", "ALPHA",
            "AllBeta", "BETA",
            "CompactHashCheck", "ALPHA",
            "InitialCorruptCheck", "ALPHA",
            "LeaseCheckpoint", "ALPHA",
            "LeaseCheckpointPersist", "ALPHA",
            "SetMemberLocalAddr", "ALPHA",
            "StopGRPCServiceOnDefrag", "ALPHA",
            "TxnModeWriteWithSharedBuffer", "BETA"));

    private final Member member;
    private final NettyPeerNetwork network;
    private final String version;
    private final long quotaBytes;
    private final LongAdder healthy = new LongAdder();
    private final LongAdder unhealthy = new LongAdder();

    public EtcdMetrics(Member member, NettyPeerNetwork network, String version, StorageQuota storageQuota) {
        this.member = member;
        this.network = network;
        this.version = version;
        this.quotaBytes = storageQuota.bytesMax();
    }

    /// Counts a health check as a success or a failure.
    public void countHealthCheck(boolean isHealthy) {
        (isHealthy ? healthy : unhealthy).increment();
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        NodeMetrics nodeMetrics = member.metrics();
        server(out, member.status(), nodeMetrics);
        store(out, member.store(), nodeMetrics);
        watches(out, nodeMetrics);
        leases(out, nodeMetrics);
        disk(out, nodeMetrics);
        peers(out, nodeMetrics);
        SnapshotTransferMetrics transfers = nodeMetrics.snapshotTransfers;
        snapshots(out, "send", "To", transfers.sent());
        snapshots(out, "receive", "From", transfers.received());
    }

    private void server(PrometheusText out, Member.MemberStatus status, NodeMetrics nodeMetrics) {
        out.gauge("etcd_server_has_leader", "Whether a leader is known.").sample(status.leaderId() == 0 ? 0 : 1);
        out.gauge("etcd_server_is_leader", "Whether this member leads.")
                .sample(status.leaderId() == status.memberId() ? 1 : 0);
        out.gauge("etcd_server_is_learner", "Whether this member is a learner.").sample(status.isLearner() ? 1 : 0);
        out.counter("etcd_server_leader_changes_seen_total", "Changes of the leader.")
                .sample(nodeMetrics.leaderChanges.sum());
        out.gauge("etcd_server_proposals_committed_total", "Index of the last committed entry.")
                .sample(status.commitIndex());
        out.gauge("etcd_server_proposals_applied_total", "Index of the last applied entry.")
                .sample(status.appliedIndex());
        out.gauge("etcd_server_proposals_pending", "Writes that wait for their result on this member.")
                .sample(member.pendingWrites());
        out.counter("etcd_server_proposals_failed_total", "Writes that failed or timed out.")
                .sample(nodeMetrics.failedWrites.sum());
        out.counter("etcd_server_read_indexes_failed_total", "Linearizable reads that failed or timed out.")
                .sample(nodeMetrics.failedReads.sum());
        out.counter("etcd_server_slow_read_indexes_total", "Read index requests to the leader that were repeated.")
                .sample(nodeMetrics.repeatedReads.sum());
        out.histogram("etcd_server_apply_duration_seconds", "Applying one log entry with all its commands.")
                .sample(nodeMetrics.apply, "op", "Batch", "success", "true", "version", "v3");
        out.counter("etcd_server_slow_apply_total", "Log entries that took longer than --warning-apply-duration.")
                .sample(nodeMetrics.slowApplies.sum());
        out.counter("etcd_server_learner_promote_successes", "Learners that clients promoted through this member.")
                .sample(nodeMetrics.promotions.sum());
        out.counter("etcd_server_learner_promote_failures", "Failed promotions of learners through this member.");
        nodeMetrics.failedPromotions().forEach((reason, count) -> out.sample(count.sum(), "Reason", reason));
        out.histogram("etcd_server_range_duration_seconds", "Reading a range or a transaction that only reads.")
                .sample(nodeMetrics.range, "success", "true");
        out.gauge("etcd_server_snapshot_apply_in_progress_total", "Snapshots that are being installed.")
                .sample(nodeMetrics.snapshotsInstalling.get());
        out.gauge("etcd_server_quota_backend_bytes", "Quota of etcd's keys and old versions; 0 for none.")
                .sample(Math.max(0, quotaBytes));
        out.counter("etcd_server_health_success", "Health checks with the result healthy.")
                .sample(healthy.sum());
        out.counter("etcd_server_health_failures", "Health checks with the result unhealthy.")
                .sample(unhealthy.sum());
        out.gauge("etcd_server_version", "Version of the API.").sample(1, "server_version", version);
        out.gauge("etcd_cluster_version", "API version that all members support.")
                .sample(1, "cluster_version", version.replaceAll("^(\\d+\\.\\d+)\\..*$", "$1"));
        out.gauge("etcd_server_feature_enabled", "Whether a feature gate of etcd is in effect here.");
        FEATURE_GATES.forEach((name, stage) -> out.sample(0, "name", name, "stage", stage));
        out.gauge("etcd_server_id", "This member.").sample(1, "server_id", Long.toHexString(status.memberId()));
    }

    private void store(PrometheusText out, StoreView store, NodeMetrics nodeMetrics) {
        StoreSize size = store.size();
        out.gauge("etcd_mvcc_db_total_size_in_bytes", "Bytes that the store's files take.")
                .sample(size.fileBytes());
        out.gauge(
                        "etcd_mvcc_db_total_size_in_use_in_bytes",
                        "Bytes of etcd's keys with their old versions, and of the store's state.")
                .sample(size.inUseBytes());
        out.gauge("etcd_debugging_mvcc_keys_total", "Current keys.").sample(size.keys());
        out.gauge("etcd_debugging_mvcc_current_revision", "Revision of the store.")
                .sample(store.revision());
        out.gauge("etcd_debugging_mvcc_compact_revision", "Revision of the last compaction.")
                .sample(store.compactedRevision());
        out.counter("etcd_debugging_mvcc_db_compaction_keys_total", "Old versions that compaction has removed.")
                .sample(store.compactedVersions());
        out.counter("etcd_mvcc_put_total", "Puts applied on this member.").sample(nodeMetrics.puts.sum());
        out.counter("etcd_mvcc_delete_total", "Deletions applied on this member.")
                .sample(nodeMetrics.deletes.sum());
        out.counter("etcd_mvcc_range_total", "Ranges read on this member.").sample(nodeMetrics.ranges.sum());
        out.counter("etcd_mvcc_txn_total", "Transactions of more than one operation.")
                .sample(nodeMetrics.transactions.sum());
        out.histogram("etcd_mvcc_hash_duration_seconds", "Hashing the store at its newest revision.")
                .sample(nodeMetrics.hash);
        out.histogram("etcd_mvcc_hash_rev_duration_seconds", "Hashing the store at a given revision.")
                .sample(nodeMetrics.hashAtRevision);
        out.gauge("etcd_debugging_auth_revision", "Revision of users, roles and permissions.")
                .sample(store.auth().revision());
        oldNames(out, size.fileBytes(), nodeMetrics);
    }

    /// Writes some metrics again under their names in etcd 3.4, which older dashboards use.
    private static void oldNames(PrometheusText out, long fileBytes, NodeMetrics nodeMetrics) {
        out.gauge("etcd_debugging_mvcc_db_total_size_in_bytes", "As etcd_mvcc_db_total_size_in_bytes.")
                .sample(fileBytes);
        out.counter("etcd_debugging_mvcc_put_total", "As etcd_mvcc_put_total.").sample(nodeMetrics.puts.sum());
        out.counter("etcd_debugging_mvcc_delete_total", "As etcd_mvcc_delete_total.")
                .sample(nodeMetrics.deletes.sum());
        out.counter("etcd_debugging_mvcc_range_total", "As etcd_mvcc_range_total.")
                .sample(nodeMetrics.ranges.sum());
        out.counter("etcd_debugging_mvcc_txn_total", "As etcd_mvcc_txn_total.").sample(nodeMetrics.transactions.sum());
    }

    private void watches(PrometheusText out, NodeMetrics nodeMetrics) {
        out.gauge("etcd_debugging_mvcc_watcher_total", "Open watchers.")
                .sample(member.watches().watcherCount());
        out.gauge("etcd_debugging_mvcc_slow_watcher_total", "Watchers that lag and read from the store.")
                .sample(member.watches().behindCount());
        out.gauge("etcd_debugging_mvcc_watch_stream_total", "Open watch streams.")
                .sample(nodeMetrics.watchStreams.get());
        out.gauge("etcd_debugging_mvcc_pending_events_total", "Events that wait for their watchers.")
                .sample(member.watches().pendingEvents());
        out.counter("etcd_debugging_mvcc_events_total", "Events sent to watchers.")
                .sample(nodeMetrics.sentEvents.sum());
    }

    private static void leases(PrometheusText out, NodeMetrics nodeMetrics) {
        out.counter("etcd_debugging_lease_granted_total", "Leases granted.").sample(nodeMetrics.leasesGranted.sum());
        out.counter("etcd_debugging_lease_revoked_total", "Leases revoked, also by expiry.")
                .sample(nodeMetrics.leasesRevoked.sum());
        out.counter("etcd_debugging_lease_renewed_total", "Renewals, counted by the leader.")
                .sample(nodeMetrics.leasesRenewed.sum());
        out.counter("etcd_debugging_server_lease_expired_total", "Expiries proposed by this member as leader.")
                .sample(nodeMetrics.leasesExpired.sum());
    }

    private static void disk(PrometheusText out, NodeMetrics nodeMetrics) {
        out.histogram("etcd_disk_wal_fsync_duration_seconds", "Syncing the journal.")
                .sample(nodeMetrics.journalSync);
        out.histogram("etcd_disk_wal_write_duration_seconds", "Writing a batch to the journal, without the sync.")
                .sample(nodeMetrics.journalWrite);
        out.gauge("etcd_disk_wal_write_bytes_total", "Bytes written to the journal.")
                .sample(nodeMetrics.journalBytes.sum());
        out.histogram("etcd_disk_backend_commit_duration_seconds", "Writing a batch of changes to the engine.")
                .sample(nodeMetrics.publish);
        out.histogram("etcd_disk_backend_defrag_duration_seconds", "Defragmentation of the engine on request.")
                .sample(nodeMetrics.defragment);
        out.gauge("etcd_disk_defrag_inflight", "Whether a defragmentation on request is running.")
                .sample(nodeMetrics.defragmenting.get() > 0 ? 1 : 0);
        out.histogram("etcd_disk_backend_snapshot_duration_seconds", "Writing and sending a snapshot to a client.")
                .sample(nodeMetrics.snapshot);
        out.histogram("etcd_snap_db_save_total_duration_seconds", "Receiving a snapshot of the store from a member.")
                .sample(nodeMetrics.snapshotTransfers.receive);
        out.histogram("etcd_snap_db_fsync_duration_seconds", "Making a received snapshot of the store durable.")
                .sample(nodeMetrics.snapshotTransfers.sync);
    }

    private void peers(PrometheusText out, NodeMetrics nodeMetrics) {
        String self = Long.toHexString(member.status().memberId());
        Map<MemberId, PeerTraffic> traffic = network.traffic();
        out.counter("etcd_network_peer_sent_bytes_total", "Bytes to each peer.");
        byPeer(out, "To", traffic, each -> each.sentBytes);
        out.counter("etcd_network_peer_received_bytes_total", "Bytes from each peer.");
        byPeer(out, "From", traffic, each -> each.receivedBytes);
        out.counter("etcd_network_peer_sent_failures_total", "Messages that could not be sent.");
        byPeer(out, "To", traffic, each -> each.unsent);
        out.counter(
                "etcd_network_peer_received_failures_total",
                "Connections from a peer that failed or had damaged messages.");
        byPeer(out, "From", traffic, each -> each.unreadable);
        out.counter("etcd_server_heartbeat_send_failures_total", "A leader's heartbeats that could not be sent.")
                .sample(traffic.values().stream()
                        .mapToLong(each -> each.unsentHeartbeats.sum())
                        .sum());
        out.histogram("etcd_network_peer_round_trip_time_seconds", "Time from a leader's heartbeat to its response.");
        nodeMetrics.roundTrips().forEach((peer, times) -> {
            if (traffic.containsKey(peer)) {
                out.sample(times, "To", Long.toHexString(peer.value()));
            }
        });
        out.gauge("etcd_network_active_peers", "Connected peers.");
        network.connectedPeers()
                .forEach(peer -> out.sample(1, "Local", self, "Remote", Long.toHexString(peer.value())));
        out.counter("etcd_network_disconnected_peers_total", "Times that a peer was disconnected.");
        traffic.forEach((peer, each) ->
                out.sample(each.disconnected.sum(), "Local", self, "Remote", Long.toHexString(peer.value())));
        out.gauge("etcd_network_known_peers", "Members of the cluster, this one included.");
        member.members().forEach(each -> out.sample(1, "Local", self, "Remote", Long.toHexString(each.id())));
    }

    /// Writes the metrics of snapshot transfers in one direction, for each peer.
    ///
    /// @param direction `send` or `receive`
    private static void snapshots(
            PrometheusText out, String direction, String label, Map<MemberId, PeerTransferMetrics> peers) {
        String name = "etcd_network_snapshot_" + direction;
        out.counter(name + "_success", "Snapshots of the store that arrived.");
        peers.forEach((peer, each) -> out.sample(each.completed.sum(), label, Long.toHexString(peer.value())));
        out.counter(name + "_failures", "Snapshots of the store that did not arrive.");
        peers.forEach((peer, each) -> out.sample(each.failed.sum(), label, Long.toHexString(peer.value())));
        out.gauge(name + "_inflights_total", "Snapshots of the store that are being transferred.");
        peers.forEach((peer, each) -> out.sample(each.isActive() ? 1 : 0, label, Long.toHexString(peer.value())));
        out.histogram(name + "_total_duration_seconds", "Time of the transfers that succeeded.");
        peers.forEach((peer, each) -> out.sample(each.duration, label, Long.toHexString(peer.value())));
    }

    private static void byPeer(
            PrometheusText out,
            String label,
            Map<MemberId, PeerTraffic> traffic,
            Function<PeerTraffic, LongAdder> count) {
        traffic.forEach((peer, each) -> out.sample(count.apply(each).sum(), label, Long.toHexString(peer.value())));
    }
}
