package io.althing.acceptance.failure;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.althing.acceptance.Requests;
import io.althing.chaos.cluster.ChaosCluster;
import io.althing.chaos.cluster.MemberProcess;
import io.althing.chaos.cluster.NetworkConditions;
import io.althing.chaos.cluster.WallClocks;
import io.althing.testkit.peer.MemberClient;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ServerProgram;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Snapshots between real members over links that break.
@Tag("thorough")
class SnapshotTransferTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int SNAPSHOT_ENTRIES = 50;
    private static final int VALUES = 300;
    private static final int VALUE_BYTES = 80 << 10;
    private static final long COPY_BYTES = (long) VALUES * VALUE_BYTES;
    private static final long BYTES_PER_SECOND = COPY_BYTES / 6;
    private static final String SENT = "althing_snapshot_sent_bytes_total";
    private static final String RECEIVED = "althing_snapshot_received_bytes_total";

    @TempDir
    Path root;

    @Test
    void aFollowerSendsDuringWritesAndResumesAfterADisconnectionAndAnElection() throws IOException {
        try (ChaosCluster chaosCluster = new ChaosCluster(
                root,
                3,
                ServerProgram.ofProperty().forShortRuns(),
                false,
                WallClocks.ofMachine(root),
                2000,
                List.of(
                        "--snapshot-send-rate=" + BYTES_PER_SECOND,
                        "--snapshot-count=" + SNAPSHOT_ENTRIES,
                        "--snapshot-catchup-entries=30"))) {
            chaosCluster.start();
            MemberProcess follower = chaosCluster.awaitLeader();
            MemberProcess behind = chaosCluster.member((follower.number + 1) % 3);
            MemberProcess leader = chaosCluster.member((follower.number + 2) % 3);
            behind.kill();
            // A late response could make the first leader start a snapshot before all values are written.
            transferLeadership(follower, leader);
            write(leader);

            try (SmallWrites writes = new SmallWrites(follower)) {
                writes.awaitMore();
                behind.start();
                awaitReceived(behind, COPY_BYTES / 4);
                turn(chaosCluster, follower, behind, NetworkConditions.REFUSED);
                assertThat(leader.client.metric(SENT))
                        .as("a follower sends instead of the leader; %s", leader.logTail(20))
                        .isZero();
                assertThat(follower.client.metric(SENT)).isBetween(COPY_BYTES / 4, COPY_BYTES);

                transferLeadership(leader, follower);
                writes.awaitMore();
                turn(chaosCluster, follower, behind, NetworkConditions.NORMAL);
                chaosCluster.awaitServing(behind);
            }
            chaosCluster.awaitEqualStates(TIMEOUT);
            String log = Files.readString(root.resolve(behind.name() + ".log"));
            assertThat(log.split("event=snapshot_receiving", -1)).as(log).hasSize(2);
            assertThat(log).contains("event=snapshot_installed");
            assertThat(leader.client.metric(SENT)).isZero();
            assertThat(behind.client.metric(RECEIVED)).isLessThan(COPY_BYTES * 3 / 2);
        }
    }

    /// Puts small values one after the other until it is closed.
    private static final class SmallWrites implements AutoCloseable {
        private static final long REST_NANOS = 5_000_000;

        private final AtomicLong acknowledged = new AtomicLong();
        private final Thread thread;
        private volatile boolean isClosed;

        SmallWrites(MemberProcess to) {
            thread = Thread.ofVirtual().start(() -> {
                var kv = Requests.of(KVGrpc.newBlockingStub(to.client.channel()));
                while (!isClosed) {
                    try {
                        kv.put(Requests.pair("small" + acknowledged.get(), "v").build());
                        acknowledged.incrementAndGet();
                    } catch (StatusRuntimeException _) {
                        // The leader changes. The next attempt writes the same key.
                    }
                    LockSupport.parkNanos(REST_NANOS);
                }
            });
        }

        /// Waits for more writes than the log keeps without a snapshot in progress.
        void awaitMore() {
            long enough = acknowledged.get() + 2 * SNAPSHOT_ENTRIES;
            Polling.await("acknowledged writes", TIMEOUT, () -> acknowledged.get() >= enough);
        }

        @Override
        public void close() {
            isClosed = true;
            Uninterruptibles.joinUninterruptibly(thread);
        }
    }

    private static void transferLeadership(MemberProcess from, MemberProcess to) {
        from.client.transferLeadership(memberId(to));
        Polling.await(
                to.name() + " leads",
                TIMEOUT,
                () -> to.client
                        .raftView()
                        .filter(MemberClient.RaftView::isLeader)
                        .isPresent());
    }

    private static long memberId(MemberProcess memberProcess) {
        long[] id = {0};
        Polling.await("the status of " + memberProcess.name(), TIMEOUT, () -> {
            memberProcess.client.raftView().ifPresent(raftView -> id[0] = raftView.memberId());
            return id[0] != 0;
        });
        return id[0];
    }

    private static void awaitReceived(MemberProcess memberProcess, long bytes) {
        assertThat(Polling.isTrueWithin(TIMEOUT, () -> memberProcess.client.metric(RECEIVED) >= bytes))
                .as(() -> "received " + bytes + " bytes of a snapshot; " + memberProcess.logTail(20))
                .isTrue();
    }

    private static void turn(
            ChaosCluster chaosCluster, MemberProcess one, MemberProcess other, NetworkConditions networkConditions) {
        chaosCluster.network().setConditions(one.number, other.number, networkConditions);
        chaosCluster.network().setConditions(other.number, one.number, networkConditions);
    }

    private static void write(MemberProcess to) {
        Random random = new Random(11);
        byte[] value = new byte[VALUE_BYTES];
        for (int i = 0; i < VALUES; i++) {
            random.nextBytes(value);
            KVGrpc.newBlockingStub(to.client.channel())
                    .put(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("k" + i))
                            .setValue(ByteString.copyFrom(value))
                            .build());
        }
    }
}
