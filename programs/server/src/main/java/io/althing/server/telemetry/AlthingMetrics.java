package io.althing.server.telemetry;

import io.althing.node.ClockStatus;
import io.althing.node.Member;
import io.althing.node.condition.ApplyHealth;
import io.althing.node.condition.DiskState;
import io.althing.node.condition.Warmth;
import io.althing.node.maintenance.DiskSpaceMonitor;
import io.althing.node.metrics.ElectionMetrics;
import io.althing.node.metrics.NodeMetrics;
import io.althing.node.metrics.SnapshotTransferMetrics;
import io.althing.node.metrics.WriteLatencyMetrics;
import io.althing.node.transport.NettyPeerNetwork;
import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.raft.log.LogPosition;
import io.althing.server.address.PlaintextListener;
import io.althing.server.limit.ConnectionLimits;
import io.althing.store.StoreView;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.cluster.MemberRecord;
import io.althing.store.cluster.MembershipState;
import io.althing.store.index.CacheUsage;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPool;
import io.althing.store.module.WorkClass;
import io.althing.store.watch.WatchHub;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/// Writes the metrics that etcd has no equivalent for, such as queue lengths and the latency of
/// each stage of a write. docs/reference/metrics.md explains each metric and how to react to it.
public record AlthingMetrics(
        Member member,
        NettyPeerNetwork network,
        ConnectionLimits connectionLimits,
        DiskSpaceMonitor.Volumes volumes,
        List<PlaintextListener> plaintext,
        int featureLevelMax)
        implements MetricsSource {

    @Override
    public void writeMetrics(PrometheusText out) {
        NodeMetrics nodeMetrics = member.metrics();
        member(out, member.status(), member.store());
        featureLevels(out, member.store().membership());
        replacements(out, member.store().membership());
        apply(out, member.condition().apply());
        diagnosis(out, nodeMetrics);
        diskState(out, member.condition().disk().state);
        warmth(out, member.condition().warmth().state());
        clocks(out, member.clockStatus());
        queues(out, nodeMetrics);
        budgets(out, nodeMetrics);
        cache(out, member.store().cacheUsage());
        writes(out, nodeMetrics);
        elections(out, nodeMetrics.elections);
        links(out, nodeMetrics);
        copies(out, nodeMetrics.snapshotTransfers);
        watches(out, member.watches());
        process(out);
    }

    /// Writes the state of the disk, which is the only metric of a member that has withdrawn.
    public static void diskState(PrometheusText out, DiskState state) {
        out.gauge("althing_disk_state", "1 for the current state of this member's disk.");
        for (DiskState each : DiskState.values()) {
            out.sample(each == state ? 1 : 0, "state", each.label());
        }
    }

    private static void warmth(PrometheusText out, Warmth.State state) {
        out.gauge("althing_warmth", "1 for the current state of this member: warming_up, cold, warm or stopping.");
        for (Warmth.State each : Warmth.State.values()) {
            out.sample(each == state ? 1 : 0, "state", each.label());
        }
    }

    /// Writes what `ctl doctor` needs in addition to the other metrics.
    private void diagnosis(PrometheusText out, NodeMetrics nodeMetrics) {
        LogPosition end = nodeMetrics.logEnd.get();
        out.gauge("althing_raft_last_term", "Term of the last entry in this member's log.")
                .sample(end.term());
        out.gauge("althing_raft_last_index", "Index of the last entry in this member's log.")
                .sample(end.index());
        out.gauge("althing_raft_abstaining", "1 while this member runs on an old copy of its data, and does not vote.")
                .sample(nodeMetrics.elections.isAbstaining.get() ? 1 : 0);
        out.gauge("althing_caught_up", "1 once this member has caught up after its start, and so serves clients.")
                .sample(member.isCaughtUp() ? 1 : 0);
        out.gauge("althing_controllers_stuck", "Features whose controllers hang at this member.")
                .sample(member.condition().apply().stuckControllers.get());
        out.gauge("althing_state_check_enabled", "1 if this member compares the members' states while it leads.")
                .sample(nodeMetrics.comparesStates ? 1 : 0);
        out.gauge("althing_journal_recent_syncs", "Latest syncs of the journal that are remembered; at most 1,000.")
                .sample(nodeMetrics.recentJournalSyncs.size());
        out.gauge("althing_journal_recent_sync_p99_seconds", "99th percentile of the latest syncs of the journal.")
                .sample(nodeMetrics.recentJournalSyncs.percentile99Nanos() / 1e9);
    }

    private static void apply(PrometheusText out, ApplyHealth health) {
        out.counter("althing_apply_failures_total", "Commands that failed with an exception or were skipped.")
                .sample(health.failures.get());
        out.gauge("althing_apply_last_failure_index", "Log index of the last failed command; 0 for none.")
                .sample(health.lastFailureIndex);
        out.gauge("althing_apply_stuck", "1 while the apply thread does not finish one step.")
                .sample(health.isStuck ? 1 : 0);
        String command = health.blockedCommand;
        out.gauge("althing_apply_blocked", "1 while the member hangs in, or is held before, the named command.")
                .sample(command.isEmpty() ? 0 : 1, "name", command);
    }

    private void member(PrometheusText out, Member.MemberStatus status, StoreView store) {
        out.gauge("althing_raft_term", "Current term.").sample(status.term());
        out.gauge("althing_state_hash", "Rolling hash of all applied changes; equal on all members at equal index.")
                .sample(1, "hash", status.appliedIndex() + "/" + Long.toHexString(status.stateHash()));
        out.gauge("althing_apply_lag_entries", "Log entries that are committed and not applied.")
                .sample(Math.max(0, status.commitIndex() - status.appliedIndex()));
        long learners =
                member.members().stream().filter(Member.MemberView::isLearner).count();
        out.gauge("althing_members", "Members of the cluster, by role.")
                .sample(member.members().size() - learners, "role", "voter")
                .sample(learners, "role", "learner");
        out.gauge("althing_alarms", "Raised alarms, by kind.");
        var raised = new TreeMap<String, Long>();
        for (MemberAlarm.Kind kind : MemberAlarm.Kind.values()) {
            raised.put(alarmName(kind), 0L);
        }
        store.alarms().forEach(alarm -> raised.merge(alarmName(alarm.kind()), 1L, Long::sum));
        raised.forEach((label, count) -> out.sample((long) count, "alarm", label));
        out.gauge("althing_leases", "Current leases.").sample(store.leaseCount());
    }

    /// Returns the name of an alarm in the metrics and the console. The two alarms that refuse puts
    /// have etcd's name, because they have the same effect and are disarmed in the same way.
    public static String alarmName(MemberAlarm.Kind kind) {
        return kind.refusesPuts() ? "NOSPACE" : kind.name().replace("_", "");
    }

    private void featureLevels(PrometheusText out, MembershipState membership) {
        out.gauge("althing_feature_level", "Feature level that the cluster uses.")
                .sample(membership.featureLevel());
        out.gauge("althing_feature_level_max", "Highest feature level that this member supports.")
                .sample(featureLevelMax);
        out.gauge(
                        "althing_program_feature_level",
                        "Highest feature level of this member's version, whatever its flags.")
                .sample(FeatureLevel.NEWEST);
        out.gauge("althing_member_feature_level", "Highest feature level that each member has reported.");
        for (MemberRecord each : membership.members().values()) {
            if (membership.member(each.id()) != null) {
                int level = each.hasStarted() ? each.featureLevel() : membership.featureLevel();
                out.sample(level, "server_id", Long.toHexString(each.id()), "name", each.name());
            }
        }
    }

    private static void replacements(PrometheusText out, MembershipState membership) {
        out.gauge("althing_member_replacement", "1 for each replacement of a member that is not finished.");
        for (MemberRecord old : membership.members().values()) {
            if (membership.replacementOf(old.id()) instanceof MemberRecord next) {
                String id = Long.toHexString(old.id());
                out.sample(1, "name", old.name().isEmpty() ? id : old.name(), "To", Long.toHexString(next.id()));
            }
        }
    }

    private static void clocks(PrometheusText out, ClockStatus clock) {
        out.gauge("althing_clock_error_seconds", "How far this member's clock is ahead of the majority's.")
                .sample(clock.ownErrorMillis() / 1e3);
        out.gauge("althing_cluster_time_behind_seconds", "How far the cluster's time is behind the majority's clocks.")
                .sample(clock.behindMillis() / 1e3);
    }

    private static void queues(PrometheusText out, NodeMetrics nodeMetrics) {
        out.counter("althing_event_loop_reads_total", "Reads from the disk that have blocked an event loop.")
                .sample(nodeMetrics.eventLoopReads.sum());
        out.gauge("althing_queue_length", "Waiting tasks, by queue.");
        nodeMetrics.queues().forEach((name, length) -> out.sample(length.getAsLong(), "queue", name));
        out.histogram("althing_lane_burst_seconds", "Time that a thread spends on one batch of tasks.");
        nodeMetrics.batchDurations().forEach((lane, times) -> out.sample(times, "lane", lane));
    }

    private static void cache(PrometheusText out, CacheUsage usage) {
        out.gauge("althing_store_cache_bytes", "Heap that the cache of the store uses.")
                .sample(usage.usedBytes());
        out.gauge("althing_store_cache_max_bytes", "Most heap that the cache of the store may use.")
                .sample(usage.limitBytes());
        out.counter("althing_store_page_reads_total", "Pages of the index that were read from the disk.")
                .sample(usage.pageReads());
    }

    private void budgets(PrometheusText out, NodeMetrics nodeMetrics) {
        List<MemoryPool> pools = member.condition().memory().all().stream()
                .filter(pool -> pool.share().parent() != null)
                .toList();
        out.gauge("althing_budget_held_bytes", "Memory that each pool holds.");
        pools.forEach(
                pool -> out.sample(pool.heldBytes(), "budget", pool.share().label()));
        out.gauge(
                "althing_budget_max_bytes", "Most memory that each pool may hold now, beside the others of its class.");
        pools.forEach(
                pool -> out.sample(pool.capacityBytes(), "budget", pool.share().label()));
        out.counter("althing_budget_refused_total", "Requests for memory that each pool has refused.");
        pools.forEach(pool -> out.sample(pool.refusals(), "budget", pool.share().label()));
        out.gauge("althing_budget_pool_info", "Always 1. The labels name the class of each pool.");
        for (HeapShare share : HeapShare.values()) {
            if (share.parent() instanceof HeapShare parent) {
                out.sample(1, "class", parent.label(), "budget", share.label());
            }
        }
        List<MemoryPool> classes = member.condition().memory().all().stream()
                .filter(pool -> pool.share().parent() == null)
                .toList();
        out.gauge("althing_budget_class_held_bytes", "Memory that the pools of each class hold together.");
        classes.forEach(
                each -> out.sample(each.heldBytes(), "class", each.share().label()));
        out.gauge("althing_budget_class_max_bytes", "Most memory that the pools of each class may hold together.");
        classes.forEach(
                each -> out.sample(each.bytesMax(), "class", each.share().label()));
        MemoryPool answers = member.condition().memory().get(HeapShare.ANSWERS);
        out.counter("althing_apply_refused_total", "Commands refused because they exceeded a limit of their work.");
        nodeMetrics.budgetRefusals.forEach((limit, count) -> out.sample(count.sum(), "limit", limit.name()));
        out.gauge("althing_answer_bytes", "Memory of responses in flight; --max-ranges-bytes limits it.")
                .sample(answers.heldBytes());
        out.counter(
                        "althing_answers_refused_total",
                        "Responses refused because they would have exceeded the memory limit.")
                .sample(answers.refusals());
    }

    private static void writes(PrometheusText out, NodeMetrics nodeMetrics) {
        WriteLatencyMetrics stages = nodeMetrics.writeLatencyMetrics;
        out.histogram("althing_write_stage_seconds", "Where the time of batches of writes from here goes.")
                .sample(stages.queued, "stage", "queued")
                .sample(stages.journalled, "stage", "journal")
                .sample(stages.committed, "stage", "commit")
                .sample(stages.applied, "stage", "apply");
        out.histogram("althing_journal_sync_entries", "Log entries that became durable with one sync.")
                .sample(nodeMetrics.syncEntries);
        out.histogram("althing_journal_sync_bytes", "Bytes that became durable with one sync.")
                .sample(nodeMetrics.syncBytes);
        out.histogram("althing_read_index_seconds", "From a request to the leader until linearizable reads are served.")
                .sample(nodeMetrics.readIndex);
        out.gauge("althing_writes_waiting", "Commands that wait at this member for their turn.");
        for (WorkClass each : WorkClass.values()) {
            out.sample(nodeMetrics.of(each).waiting.get(), "class", label(each));
        }
        out.histogram("althing_write_wait_seconds", "How long writes waited at this member for their turn.");
        for (WorkClass each : WorkClass.values()) {
            out.sample(nodeMetrics.of(each).waits, "class", label(each));
        }
        out.counter("althing_writes_refused_total", "Commands that were refused because too many were waiting.");
        for (WorkClass each : WorkClass.values()) {
            out.sample(nodeMetrics.of(each).refused.sum(), "class", label(each));
        }
    }

    private static String label(WorkClass workClass) {
        return workClass.name().toLowerCase(Locale.ROOT);
    }

    private static void elections(PrometheusText out, ElectionMetrics electionMetrics) {
        out.counter("althing_campaigns_total", "Elections that this member began, and won.")
                .sample(electionMetrics.preVotes.sum(), "phase", "pre_vote")
                .sample(electionMetrics.votes.sum(), "phase", "vote")
                .sample(electionMetrics.won.sum(), "phase", "won");
        out.counter("althing_leaderships_ended_total", "Times that this member stepped down.")
                .sample(electionMetrics.steppedDown.sum());
        out.histogram("althing_leaderless_seconds", "From losing a leader until one is known again.")
                .sample(electionMetrics.leaderless);
    }

    private void links(PrometheusText out, NodeMetrics nodeMetrics) {
        out.gauge("althing_peer_connected", "Whether a peer is connected.");
        network.connectionStates().forEach(link -> out.sample(link.isConnected() ? 1 : 0, labels(link)));
        out.gauge("althing_peer_queue_length", "Messages to a peer that wait for its connection.");
        network.connectionStates().forEach(link -> out.sample(link.queuedMessages(), labels(link)));
        out.gauge("althing_peer_unsent_bytes", "Bytes to a peer that are not sent yet.");
        network.connectionStates().forEach(link -> out.sample(link.unsentBytes(), labels(link)));
        out.counter("althing_peer_connects_total", "Connections that a peer has taken.");
        network.traffic()
                .forEach((peer, peerTraffic) ->
                        out.sample(peerTraffic.connected.sum(), "To", Long.toHexString(peer.value())));
        out.gauge("althing_peer_lag_entries", "Log entries that a peer lacks; only a leader knows.");
        nodeMetrics.lags().forEach((peer, lag) -> out.sample(lag, "To", Long.toHexString(peer.value())));
    }

    private static String[] labels(NettyPeerNetwork.ConnectionState link) {
        return new String[] {"To", Long.toHexString(link.peer().value()), "lane", link.type()};
    }

    private static void copies(PrometheusText out, SnapshotTransferMetrics snapshotTransferMetrics) {
        out.counter("althing_snapshot_sent_bytes_total", "Bytes of snapshots of the store to other members.")
                .sample(snapshotTransferMetrics.sentBytes.sum());
        out.counter("althing_snapshot_received_bytes_total", "Bytes of snapshots of the store from other members.")
                .sample(snapshotTransferMetrics.receivedBytes.sum());
        out.counter("althing_snapshots_sent_total", "Snapshots of the store to other members, by outcome.")
                .sample(snapshotTransferMetrics.delivered.sum(), "outcome", "delivered")
                .sample(snapshotTransferMetrics.givenUp.sum(), "outcome", "given_up");
        out.counter("althing_snapshots_installed_total", "Snapshots of the store that this member has installed.")
                .sample(snapshotTransferMetrics.installed.sum());
    }

    private static void watches(PrometheusText out, WatchHub hub) {
        out.gauge("althing_watch_ring_revisions", "Latest revisions in memory, for watches that lag slightly.")
                .sample(hub.ringRevisions());
        out.gauge("althing_watch_ring_bytes", "Memory of the latest revisions, which are kept for watches.")
                .sample(hub.ringBytes());
    }

    private void process(PrometheusText out) {
        out.gauge("althing_client_connections", "Open connections of clients.").sample(connectionLimits.open());
        out.gauge("althing_client_connections_max", "Most open connections.").sample(connectionLimits.max());
        out.counter("althing_client_connections_refused_total", "Connections closed because there were too many.")
                .sample(connectionLimits.refused());
        out.counter(
                        "althing_client_connections_evicted_total",
                        "Connections closed because they held too much memory or did not read.")
                .sample(connectionLimits.memory().closed());
        out.gauge("althing_plaintext_listener", "Addresses off loopback that are listened on without TLS.");
        plaintext.forEach(each -> out.sample(1, "side", each.side(), "url", each.url()));
        out.gauge("althing_disk_free_bytes", "Free space on the disk of a directory: data or journal.");
        volumes.space().forEach(each -> out.sample(each.freeBytes(), "directory", each.directory()));
    }
}
