package io.althing.acceptance.failure;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.althing.chaos.cluster.ChaosCluster;
import io.althing.chaos.cluster.FolderDisk;
import io.althing.chaos.cluster.MemberProcess;
import io.althing.chaos.cluster.NetworkConditions;
import io.althing.chaos.cluster.WallClocks;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ServerProgram;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Snapshots between real members over links that break.
class SnapshotTransferTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int VALUES = 300;
    private static final int VALUE_BYTES = 80 << 10;
    private static final long COPY_BYTES = (long) VALUES * VALUE_BYTES;
    private static final long BYTES_PER_SECOND = COPY_BYTES / 6;
    private static final String SENT = "althing_snapshot_sent_bytes_total";
    private static final String RECEIVED = "althing_snapshot_received_bytes_total";

    @TempDir
    Path root;

    @Test
    void aFollowerSendsAndResumesAfterADisconnectionAndAnElection() throws IOException {
        try (ChaosCluster chaosCluster = new ChaosCluster(
                root,
                3,
                ServerProgram.ofProperty().forShortRuns(),
                member -> new FolderDisk(root.resolve("m" + member)),
                WallClocks.ofMachine(root),
                1000,
                List.of(
                        "--snapshot-send-rate=" + BYTES_PER_SECOND,
                        "--snapshot-count=50",
                        "--snapshot-catchup-entries=30"))) {
            chaosCluster.start();
            MemberProcess leader = chaosCluster.awaitLeader();
            MemberProcess behind = chaosCluster.member((leader.number + 1) % 3);
            MemberProcess follower = chaosCluster.member((leader.number + 2) % 3);
            behind.kill();
            write(leader);

            behind.start();
            awaitReceived(behind, COPY_BYTES / 4);
            assertThat(leader.client.metric(SENT))
                    .as("a follower sends instead of the leader; %s", leader.logTail(20))
                    .isZero();
            long sentBefore = follower.client.metric(SENT);
            assertThat(sentBefore).isBetween(COPY_BYTES / 4, COPY_BYTES);

            turn(chaosCluster, follower, behind, NetworkConditions.REFUSED);
            leader.client.transferLeadership(memberId(follower));
            Polling.await(
                    "the sending member leads",
                    PATIENCE,
                    () -> follower.client
                            .raftView()
                            .filter(raftView -> raftView.isLeader())
                            .isPresent());
            turn(chaosCluster, follower, behind, NetworkConditions.NORMAL);

            chaosCluster.awaitServing(behind);
            chaosCluster.awaitEqualStates(PATIENCE);
            String log = Files.readString(root.resolve(behind.name() + ".log"));
            assertThat(log.split("event=snapshot_receiving", -1)).as(log).hasSize(2);
            assertThat(log).contains("event=snapshot_installed");
            assertThat(leader.client.metric(SENT)).isZero();
            assertThat(behind.client.metric(RECEIVED)).isLessThan(COPY_BYTES * 3 / 2);
        }
    }

    private static long memberId(MemberProcess memberProcess) {
        long[] id = {0};
        Polling.await("the status of " + memberProcess.name(), PATIENCE, () -> {
            memberProcess.client.raftView().ifPresent(raftView -> id[0] = raftView.memberId());
            return id[0] != 0;
        });
        return id[0];
    }

    private static void awaitReceived(MemberProcess memberProcess, long bytes) {
        Polling.await("bytes of a snapshot", PATIENCE, () -> memberProcess.client.metric(RECEIVED) >= bytes);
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
