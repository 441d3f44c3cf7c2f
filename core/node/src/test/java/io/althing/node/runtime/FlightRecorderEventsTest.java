package io.althing.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.metrics.SnapshotTransferMetrics;
import io.althing.raft.membership.MemberId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FlightRecorderEventsTest {
    @TempDir
    Path root;

    @Test
    void eventsAreRecorded() throws IOException {
        Path file = root.resolve("transfer.jfr");
        try (Recording recording = new Recording()) {
            List.of("SnapshotTransfer", "Election", "JournalSync", "Apply", "Write")
                    .forEach(event -> recording.enable("althing." + event));
            recording.start();
            VirtualCluster cluster = new VirtualCluster(root, 40, 3, 20);
            MemberId leader = cluster.awaitLeader();
            MemberId behind = cluster.follower(leader);
            cluster.crash(behind);
            for (int i = 0; i < 200; i++) {
                cluster.put(leader, "k" + i, "v" + i);
            }
            cluster.start(behind);
            // The leader may leave the snapshot to the other follower.
            boolean hasArrived = cluster.virtualEnvironment.run(
                    20 * VirtualCluster.SECOND,
                    () -> LongStream.rangeClosed(1, 3)
                            .mapToObj(id -> cluster.member(new MemberId(id))
                                    .metrics()
                                    .snapshotTransfers
                                    .sent()
                                    .get(behind))
                            .anyMatch(sent -> sent != null && sent.completed.sum() > 0));
            assertThat(hasArrived).isTrue();
            SnapshotTransferMetrics snapshotTransferMetrics =
                    cluster.member(behind).metrics().snapshotTransfers;
            assertThat(cluster.virtualEnvironment.run(
                            20 * VirtualCluster.SECOND,
                            () -> snapshotTransferMetrics.sync.values().count() == 1))
                    .isTrue();
            assertThat(snapshotTransferMetrics.receive.values().count()).isEqualTo(1);
            recording.dump(file);
        }
        List<RecordedEvent> events = RecordingFile.readAllEvents(file);
        assertThat(events)
                .extracting(event -> event.getEventType().getName())
                .contains("althing.Election", "althing.JournalSync", "althing.Apply", "althing.Write");
        assertThat(events)
                .anyMatch(event -> event.getEventType().getName().equals("althing.SnapshotTransfer")
                        && event.getBoolean("isDelivered")
                        && event.getLong("index") > 0
                        && !event.getString("to").isEmpty());
    }
}
