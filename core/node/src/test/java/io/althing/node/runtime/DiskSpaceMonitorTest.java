package io.althing.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Outcome;
import io.althing.node.maintenance.DiskSpaceMonitor;
import io.althing.node.maintenance.DiskSpaceMonitor.DiskSpace;
import io.althing.node.metrics.DiskHealth;
import io.althing.node.metrics.DiskState;
import io.althing.raft.membership.MemberId;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.command.CommandResult;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs in virtual time, with volumes of a given size.
class DiskSpaceMonitorTest {
    private static final long MIB = 1 << 20;
    private static final MemberId LOW_ON_SPACE = new MemberId(2);

    @TempDir
    Path root;

    private long freeBytes = 100 * MIB;
    private long journalFreeBytes = 20 * MIB;

    /// Starts a cluster in which the given members have the free space of this test's fields.
    private VirtualCluster start(MemberId... monitored) {
        VirtualCluster cluster = new VirtualCluster(root, 50, 3, 1_000_000);
        cluster.awaitLeader();
        for (MemberId id : monitored) {
            DiskSpaceMonitor.start(
                    cluster.member(id),
                    cluster.virtualEnvironment.scheduler(new VirtualEnvironment.MemberRun()),
                    () -> List.of(
                            new DiskSpace("data", freeBytes, 500 * MIB),
                            new DiskSpace("journal", journalFreeBytes, 100 * MIB)));
        }
        return cluster;
    }

    private static boolean isPut(VirtualCluster cluster) {
        return cluster.put(cluster.awaitLeader(), "k", "v")
                instanceof Outcome.Answered<CommandResult>(CommandResult.Put _);
    }

    private static boolean isAlarmRaised(VirtualCluster cluster) {
        return cluster.member(LOW_ON_SPACE)
                .store()
                .alarms()
                .contains(new MemberAlarm(LOW_ON_SPACE.value(), MemberAlarm.Kind.DISK_FULL));
    }

    private static boolean becomes(VirtualCluster cluster, boolean isRaised) {
        cluster.virtualEnvironment.run(5 * VirtualCluster.SECOND, () -> false);
        return isAlarmRaised(cluster) == isRaised;
    }

    @Test
    void oneMemberWithAFullDiskGivesUpTheLeadershipAndTheOthersGoOn() {
        VirtualCluster cluster = start(LOW_ON_SPACE);
        cluster.member(cluster.awaitLeader()).transferLeadership(LOW_ON_SPACE.value());
        assertThat(becomes(cluster, true)).isFalse();
        assertThat(cluster.awaitLeader()).isEqualTo(LOW_ON_SPACE);

        freeBytes = 49 * MIB;

        assertThat(becomes(cluster, true)).isTrue();
        assertThat(isPut(cluster)).isTrue();
        assertThat(cluster.awaitLeader()).isNotEqualTo(LOW_ON_SPACE);
        cluster.crash(LOW_ON_SPACE);
        assertThat(isPut(cluster)).isTrue();
    }

    @Test
    void aMemberWithdrawsBeforeItsReserveIsUsedUpUnlessTheMajorityNeedsIt() {
        VirtualCluster cluster = start(LOW_ON_SPACE);
        DiskHealth disk = cluster.member(LOW_ON_SPACE).metrics().diskHealth;
        freeBytes = 13 * MIB;
        assertThat(becomes(cluster, true)).isTrue();
        assertThat(disk.state).isEqualTo(DiskState.NEARLY_FULL);

        freeBytes = 12 * MIB;
        assertThat(becomes(cluster, true)).isTrue();
        assertThat(disk.state).isEqualTo(DiskState.FULL);

        cluster.crash(new MemberId(3));
        assertThat(becomes(cluster, true)).isTrue();
        assertThat(disk.state).isEqualTo(DiskState.NEARLY_FULL);
    }

    @Test
    void newDataIsRefusedWhileTwoOfThreeDisksAreNearlyFull() {
        VirtualCluster cluster = start(LOW_ON_SPACE, new MemberId(3));
        assertThat(becomes(cluster, true)).as("a fifth is free").isFalse();
        assertThat(isPut(cluster)).isTrue();

        freeBytes = 49 * MIB;
        assertThat(becomes(cluster, true)).isTrue();
        assertThat(isPut(cluster)).isFalse();

        freeBytes = 99 * MIB;
        assertThat(becomes(cluster, false)).as("less than twice the reserve").isFalse();
        freeBytes = 100 * MIB;
        assertThat(becomes(cluster, false)).isTrue();
        assertThat(isPut(cluster)).isTrue();
    }

    @Test
    void newDataIsRefusedWhileTheDiskOfTheJournalIsNearlyFull() {
        VirtualCluster cluster = start(LOW_ON_SPACE, new MemberId(3));
        journalFreeBytes = 9 * MIB;
        assertThat(becomes(cluster, true)).isTrue();
        assertThat(isPut(cluster)).isFalse();

        freeBytes = 49 * MIB;
        assertThat(becomes(cluster, false)).isFalse();
        journalFreeBytes = 20 * MIB;
        assertThat(becomes(cluster, false)).as("the other disk is nearly full").isFalse();
        freeBytes = 100 * MIB;
        assertThat(becomes(cluster, false)).isTrue();

        freeBytes = 99 * MIB;
        journalFreeBytes = 9 * MIB;
        assertThat(becomes(cluster, true)).isTrue();
        journalFreeBytes = 20 * MIB;
        assertThat(becomes(cluster, false))
                .as("the other disk was never nearly full")
                .isTrue();
    }
}
