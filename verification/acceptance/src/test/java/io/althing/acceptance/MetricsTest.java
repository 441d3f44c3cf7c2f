package io.althing.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.HashKVRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Metrics that dashboards and alerts for etcd use.
class MetricsTest {
    /// The names in etcd's documentation, alerts and dashboards.
    private static final Map<String, String> EXPECTED = types(
            "gauge",
            "etcd_server_has_leader etcd_server_is_leader etcd_server_is_learner etcd_server_id etcd_server_version"
                    + " etcd_cluster_version etcd_server_proposals_committed_total etcd_server_proposals_applied_total"
                    + " etcd_server_proposals_pending etcd_server_quota_backend_bytes etcd_mvcc_db_total_size_in_bytes"
                    + " etcd_mvcc_db_total_size_in_use_in_bytes etcd_network_active_peers"
                    + " etcd_network_known_peers etcd_server_feature_enabled os_fd_used os_fd_limit"
                    + " etcd_server_snapshot_apply_in_progress_total etcd_disk_wal_write_bytes_total"
                    + " etcd_debugging_mvcc_keys_total etcd_debugging_mvcc_current_revision"
                    + " etcd_debugging_mvcc_compact_revision etcd_debugging_mvcc_watcher_total"
                    + " etcd_debugging_mvcc_slow_watcher_total etcd_debugging_mvcc_watch_stream_total"
                    + " etcd_debugging_mvcc_pending_events_total"
                    + " etcd_disk_defrag_inflight etcd_debugging_auth_revision"
                    + " etcd_debugging_mvcc_db_total_size_in_bytes etcd_network_snapshot_send_inflights_total"
                    + " etcd_network_snapshot_receive_inflights_total"
                    + " process_resident_memory_bytes process_virtual_memory_bytes process_open_fds process_max_fds"
                    + " process_start_time_seconds",
            "counter",
            "etcd_server_leader_changes_seen_total etcd_server_proposals_failed_total"
                    + " etcd_network_client_grpc_sent_bytes_total etcd_network_client_grpc_received_bytes_total"
                    + " etcd_network_peer_sent_bytes_total etcd_network_peer_received_bytes_total"
                    + " etcd_network_peer_sent_failures_total etcd_network_peer_received_failures_total"
                    + " grpc_server_started_total grpc_server_handled_total"
                    + " grpc_server_msg_sent_total grpc_server_msg_received_total etcd_server_slow_apply_total"
                    + " etcd_server_slow_read_indexes_total etcd_server_read_indexes_failed_total"
                    + " etcd_server_heartbeat_send_failures_total etcd_server_client_requests_total"
                    + " etcd_server_health_success etcd_server_health_failures etcd_mvcc_put_total"
                    + " etcd_mvcc_range_total etcd_mvcc_delete_total etcd_mvcc_txn_total"
                    + " etcd_debugging_mvcc_events_total etcd_debugging_mvcc_db_compaction_keys_total"
                    + " etcd_debugging_lease_granted_total etcd_debugging_lease_revoked_total"
                    + " etcd_debugging_lease_renewed_total etcd_debugging_server_lease_expired_total"
                    + " etcd_server_learner_promote_successes etcd_server_learner_promote_failures"
                    + " etcd_network_disconnected_peers_total"
                    + " etcd_network_snapshot_send_success etcd_network_snapshot_send_failures"
                    + " etcd_network_snapshot_receive_success etcd_network_snapshot_receive_failures"
                    + " etcd_debugging_mvcc_put_total etcd_debugging_mvcc_delete_total"
                    + " etcd_debugging_mvcc_range_total etcd_debugging_mvcc_txn_total"
                    + " process_cpu_seconds_total",
            "histogram",
            "etcd_disk_wal_fsync_duration_seconds etcd_disk_backend_commit_duration_seconds"
                    + " etcd_network_peer_round_trip_time_seconds etcd_server_apply_duration_seconds"
                    + " etcd_server_range_duration_seconds etcd_mvcc_hash_duration_seconds"
                    + " etcd_disk_backend_defrag_duration_seconds etcd_disk_wal_write_duration_seconds"
                    + " etcd_disk_backend_snapshot_duration_seconds etcd_snap_db_fsync_duration_seconds"
                    + " etcd_mvcc_hash_rev_duration_seconds etcd_network_snapshot_send_total_duration_seconds"
                    + " etcd_network_snapshot_receive_total_duration_seconds"
                    + " etcd_snap_db_save_total_duration_seconds etcd_server_request_duration_seconds"
                    + " grpc_server_handling_seconds");

    private static Map<String, String> types(String... typesAndNames) {
        Map<String, String> types = new TreeMap<>();
        for (int i = 0; i < typesAndNames.length; i += 2) {
            for (String name : typesAndNames[i + 1].split(" ")) {
                types.put(name, typesAndNames[i]);
            }
        }
        return types;
    }

    private static MetricsScrape scrape(TestCluster cluster, int i) {
        return new MetricsScrape(cluster.metrics(i));
    }

    private static int leader(TestCluster cluster, int members) {
        int[] leader = {-1};
        Polling.await("a member reports that it leads", () -> {
            for (int i = 0; i < members && leader[0] < 0; i++) {
                if (scrape(cluster, i).value("etcd_server_is_leader") == 1) {
                    leader[0] = i;
                }
            }
            return leader[0] >= 0;
        });
        return leader[0];
    }

    @Test
    void everyMetricExistsAndIsCorrect() throws Exception {
        try (TestCluster cluster = TestCluster.start(3, "--metrics=extensive", "--quota-backend-bytes=5000000")) {
            int at = leader(cluster, 3);
            MetricsScrape before = scrape(cluster, at);
            assertThat(before.types).containsAllEntriesOf(EXPECTED);

            ManagedChannel channel = Requests.connect(cluster.clientPort(at));
            AtomicInteger events = new AtomicInteger();
            try {
                StreamObserver<WatchRequest> watch = watch(channel, events);
                work(channel);
                Polling.await("all events", () -> events.get() == 26);
                MetricsScrape after = scrape(cluster, at);
                assertThat(difference(before, after, "etcd_mvcc_put_total")).isEqualTo(22);
                assertThat(difference(before, after, "etcd_mvcc_delete_total")).isEqualTo(2);
                assertThat(difference(before, after, "etcd_mvcc_txn_total")).isEqualTo(1);
                assertThat(difference(before, after, "etcd_mvcc_range_total")).isBetween(3.0, 20.0);
                assertThat(difference(before, after, "etcd_debugging_lease_granted_total"))
                        .isEqualTo(1);
                assertThat(difference(before, after, "etcd_debugging_lease_revoked_total"))
                        .isEqualTo(1);
                assertThat(difference(before, after, "etcd_debugging_mvcc_events_total"))
                        .isEqualTo(26);
                assertThat(after.value("etcd_debugging_mvcc_watcher_total")).isEqualTo(1);
                assertThat(after.value("etcd_debugging_mvcc_watch_stream_total"))
                        .isEqualTo(1);
                assertThat(after.value("etcd_debugging_mvcc_compact_revision")).isEqualTo(10);
                assertThat(after.value("etcd_server_quota_backend_bytes")).isEqualTo(5_000_000);
                assertSpaceIsCountedByFeature(after);
                assertThat(after.value("etcd_mvcc_hash_rev_duration_seconds_count"))
                        .isEqualTo(1);
                assertThat(after.value("etcd_disk_backend_defrag_duration_seconds_count"))
                        .isEqualTo(1);
                assertDurationsAreMeasured(before, after);
                assertCallsAreCounted(before, after);
                watch.onCompleted();
            } finally {
                channel.shutdownNow();
            }
            Polling.await(
                    "the stream is closed",
                    () -> scrape(cluster, at).value("etcd_debugging_mvcc_watch_stream_total") == 0);
            int stopped = (at + 1) % 3;
            cluster.stop(stopped);
            // Only the leader sends heartbeats, and a busy machine may have caused an election.
            Polling.await(
                    "failed sends are counted",
                    () -> IntStream.range(0, 3)
                            .filter(i -> i != stopped)
                            .mapToObj(i -> scrape(cluster, i))
                            .anyMatch(MetricsTest::missesAPeer));
        }
    }

    private static boolean missesAPeer(MetricsScrape leader) {
        return leader.value("etcd_server_heartbeat_send_failures_total") > 0
                && leader.value("etcd_network_peer_sent_failures_total") > 0
                && leader.named("etcd_network_active_peers").size() == 1;
    }

    private static StreamObserver<WatchRequest> watch(ManagedChannel channel, AtomicInteger events) {
        StreamObserver<WatchRequest> watch = WatchGrpc.newStub(channel).watch(new StreamObserver<WatchResponse>() {
            @Override
            public void onNext(WatchResponse response) {
                events.addAndGet(response.getEventsCount());
            }

            @Override
            public void onError(Throwable cause) {}

            @Override
            public void onCompleted() {}
        });
        WatchCreateRequest all = WatchCreateRequest.newBuilder()
                .setKey(Requests.bytes("\0"))
                .setRangeEnd(Requests.bytes("\0"))
                .setStartRevision(1)
                .build();
        watch.onNext(WatchRequest.newBuilder().setCreateRequest(all).build());
        return watch;
    }

    /// 22 puts, 2 deletions of 4 keys, a transaction of two operations.
    private static void work(ManagedChannel channel) {
        var kv = Requests.of(KVGrpc.newBlockingStub(channel));
        for (int i = 0; i < 20; i++) {
            kv.put(Requests.pair("k" + i % 4, "v" + i).build());
        }
        long lease = Requests.of(LeaseGrpc.newBlockingStub(channel))
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
                .getID();
        kv.put(PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("leased"))
                .setLease(lease)
                .build());
        kv.txn(TxnRequest.newBuilder()
                .addSuccess(Requests.put("t", "x"))
                .addSuccess(Requests.get("t", "u"))
                .build());
        kv.txn(Requests.txn(Requests.delete("k0", "k1")).build());
        kv.txn(Requests.txn(Requests.delete("k1", "k3")).build());
        Requests.of(LeaseGrpc.newBlockingStub(channel))
                .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
        kv.range(Requests.get("k3").build());
        kv.range(Requests.get("k3").setSerializable(true).build());
        var maintenance = Requests.of(MaintenanceGrpc.newBlockingStub(channel));
        maintenance.hashKV(HashKVRequest.getDefaultInstance());
        maintenance.defragment(DefragmentRequest.getDefaultInstance());
        try {
            kv.put(PutRequest.getDefaultInstance());
            throw new AssertionError("a put without a key was accepted");
        } catch (StatusRuntimeException expected) {
            // Counted by its status code.
        }
        kv.compact(CompactionRequest.newBuilder().setRevision(10).build());
    }

    private static double difference(MetricsScrape before, MetricsScrape after, String name) {
        return after.value(name) - before.value(name);
    }

    private static void assertDurationsAreMeasured(MetricsScrape before, MetricsScrape after) {
        for (String name : new String[] {
            "etcd_disk_wal_fsync_duration_seconds",
            "etcd_disk_wal_write_duration_seconds",
            "etcd_disk_backend_commit_duration_seconds",
            "etcd_server_apply_duration_seconds",
            "etcd_server_range_duration_seconds",
            "etcd_network_peer_round_trip_time_seconds"
        }) {
            assertThat(after.value(name + "_count")).as(name).isPositive();
            assertThat(after.value(name + "_sum")).as(name).isPositive();
        }
        assertThat(difference(before, after, "etcd_disk_wal_fsync_duration_seconds_count"))
                .isGreaterThanOrEqualTo(20);
        assertThat(difference(before, after, "etcd_disk_wal_write_bytes_total")).isBetween(500.0, 1e6);
        assertThat(after.named("etcd_network_peer_round_trip_time_seconds_count"))
                .hasSize(2);
        assertThat(after.named("etcd_network_active_peers")).hasSize(2);
        assertThat(after.named("etcd_network_known_peers")).hasSize(3);
        assertThat(after.named("etcd_network_peer_received_failures_total")).hasSize(2);
        assertThat(after.value("os_fd_used")).isPositive().isLessThan(after.value("os_fd_limit"));
        assertThat(after.value("etcd_server_feature_enabled", Map.of("name", "LeaseCheckpoint", "stage", "ALPHA")))
                .isZero();
        assertThat(difference(before, after, "etcd_network_peer_sent_bytes_total"))
                .isPositive();
        assertThat(difference(before, after, "etcd_network_peer_received_bytes_total"))
                .isPositive();
    }

    private static void assertSpaceIsCountedByFeature(MetricsScrape page) {
        double stored = page.value("althing_feature_stored_bytes", Map.of("feature", "etcd"));
        double old = page.value("althing_feature_old_bytes", Map.of("feature", "etcd"));
        assertThat(stored).isPositive();
        assertThat(page.value("althing_feature_quota_used_bytes", Map.of("feature", "etcd")))
                .isEqualTo(stored + old);
        assertThat(page.value("althing_feature_quota_bytes", Map.of("feature", "redis")))
                .isEqualTo(2_500_000);
    }

    private static void assertCallsAreCounted(MetricsScrape before, MetricsScrape after) {
        Map<String, String> put = Map.of("grpc_service", "etcdserverpb.KV", "grpc_method", "Put", "grpc_type", "unary");
        assertThat(after.value("grpc_server_started_total", put)).isEqualTo(22);
        assertThat(after.value("grpc_server_handled_total", put)).isEqualTo(22);
        assertThat(after.value(
                        "grpc_server_handled_total", Map.of("grpc_method", "Put", "grpc_code", "InvalidArgument")))
                .isEqualTo(1);
        assertThat(after.value("grpc_server_handling_seconds_count", put)).isEqualTo(22);
        assertThat(after.value("grpc_server_started_total", Map.of("grpc_method", "Watch", "grpc_type", "bidi_stream")))
                .isEqualTo(1);
        assertThat(after.value("grpc_server_msg_sent_total", Map.of("grpc_method", "Put")))
                .isEqualTo(21);
        assertThat(difference(before, after, "etcd_network_client_grpc_received_bytes_total"))
                .isGreaterThan(200);
        assertThat(difference(before, after, "etcd_network_client_grpc_sent_bytes_total"))
                .isGreaterThan(200);
        assertThat(after.value("etcd_server_client_requests_total", Map.of("type", "unary")))
                .isGreaterThan(20);
    }
}
