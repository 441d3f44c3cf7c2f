package io.althing.node.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.environment.Cancellable;
import io.althing.node.environment.PeerMessage;
import io.althing.node.environment.PeerMessage.SnapshotProgress;
import io.althing.node.environment.PeerMessage.SnapshotRequest;
import io.althing.node.environment.PeerMessage.SnapshotStatus;
import io.althing.node.environment.SerialScheduler;
import io.althing.raft.membership.MemberId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotDelegationTest {
    private static final long SECOND = 1_000_000_000L;
    private static final MemberId LEADER = new MemberId(1);
    private static final MemberId SENDER = new MemberId(2);
    private static final MemberId BEHIND = new MemberId(3);

    private final List<PeerMessage> sent = new ArrayList<>();
    private final List<String> reported = new ArrayList<>();
    private final SnapshotDelegation delegation =
            new SnapshotDelegation(0, (to, message) -> sent.add(message), new SnapshotDelegation.Progress() {
                @Override
                public void onSnapshotIndex(MemberId to, long index) {
                    reported.add(to + " at " + index);
                }

                @Override
                public void finished(MemberId to, long index, boolean isDelivered) {
                    reported.add(to + (isDelivered ? " has " : " lacks ") + index);
                }
            });
    private final SnapshotSender idle =
            new SnapshotSender(() -> 0, scheduler(), 0, 0, (to, message) -> {}, (to, index, isDelivered) -> {});

    private static SerialScheduler scheduler() {
        return new SerialScheduler() {
            @Override
            public void execute(Runnable task) {
                task.run();
            }

            @Override
            public Cancellable schedule(long delayNanos, Runnable task) {
                return () -> {};
            }

            @Override
            public void close() {}
        };
    }

    private SnapshotRequest delegate(long nowNanos) {
        delegation.delegate(BEHIND, SENDER, 7, 40, nowNanos);
        return (SnapshotRequest) sent.getLast();
    }

    @Test
    void theLeaderReceivesIndexAndResult() {
        SnapshotRequest request = delegate(0);
        assertThat(request.indexMin()).isEqualTo(40);
        delegation.onProgress(SENDER, report(request, 0, SnapshotStatus.UNDER_WAY), SECOND);
        delegation.onProgress(SENDER, report(request, 55, SnapshotStatus.UNDER_WAY), SECOND);
        delegation.onProgress(SENDER, report(request, 55, SnapshotStatus.DELIVERED), 2 * SECOND);
        delegation.onProgress(SENDER, report(request, 55, SnapshotStatus.DELIVERED), 2 * SECOND);
        assertThat(reported).containsExactly(BEHIND + " at 55", BEHIND + " has 55");
    }

    private static SnapshotProgress report(SnapshotRequest request, long index, SnapshotStatus status) {
        return new SnapshotProgress(request.requestId(), request.to(), index, status);
    }

    @Test
    void eachReceiverHasOneTransferAtATime() {
        delegate(0);
        delegation.delegate(BEHIND, LEADER, 7, 41, SECOND);
        assertThat(sent).hasSize(1);
    }

    @Test
    void aSenderWithoutReportsHasFailed() {
        SnapshotRequest request = delegate(0);
        delegation.onProgress(SENDER, report(request, 55, SnapshotStatus.UNDER_WAY), 3 * SECOND);
        delegation.tick(idle, 7 * SECOND);
        assertThat(reported).containsExactly(BEHIND + " at 55");
        delegation.tick(idle, 8 * SECOND);
        assertThat(reported).contains(BEHIND + " lacks 55");
    }

    @Test
    void aDisconnectedSenderHasFailed() {
        delegate(0);
        delegation.onDisconnected(BEHIND);
        assertThat(reported).isEmpty();
        delegation.onDisconnected(SENDER);
        assertThat(reported).containsExactly(BEHIND + " lacks 0");
    }

    @Test
    void reportsOfAnEarlierRequestAreIgnored() {
        SnapshotRequest old = delegate(0);
        delegation.onDisconnected(SENDER);
        reported.clear();
        delegate(SECOND);
        delegation.onProgress(SENDER, report(old, 55, SnapshotStatus.DELIVERED), SECOND);
        assertThat(reported).isEmpty();
    }

    @Test
    void aSenderReportsItsProgressUntilTheEnd() {
        delegation.accept(LEADER, new SnapshotRequest(4, BEHIND, 7, 40));
        delegation.tick(idle, SECOND);
        delegation.transferEnded(BEHIND, 55, true);
        delegation.tick(idle, 2 * SECOND);
        assertThat(sent)
                .containsExactly(
                        new SnapshotProgress(4, BEHIND, 0, SnapshotStatus.UNDER_WAY),
                        new SnapshotProgress(4, BEHIND, 0, SnapshotStatus.UNDER_WAY),
                        new SnapshotProgress(4, BEHIND, 55, SnapshotStatus.DELIVERED));
    }
}
