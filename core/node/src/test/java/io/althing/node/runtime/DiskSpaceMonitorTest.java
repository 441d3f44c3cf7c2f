package io.althing.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.node.condition.DiskHealth;
import io.althing.node.condition.DiskState;
import io.althing.node.maintenance.DiskSpaceMonitor;
import io.althing.node.maintenance.DiskSpaceMonitor.DiskSpace;
import io.althing.raft.membership.MemberId;
import io.althing.store.StoreView;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import io.althing.store.module.Workspace;
import java.lang.reflect.Proxy;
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
    private int defragmentations;

    /// A feature that overwrites its only row with each request.
    private record Overwriter(int number, String name) implements StateMachineModule {
        @Override
        public ModuleResponse apply(Command.ModuleRequest request, Workspace keys) {
            keys.put(Bytes.utf8("row"), request.request());
            return new ModuleResponse() {};
        }
    }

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

    /// Wraps a member or its store, and counts the defragmentations.
    private <T> T counting(Class<T> type, T real) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, values) -> {
            defragmentations += method.getName().equals("defragment") ? 1 : 0;
            Object result = method.invoke(real, values);
            return result instanceof StoreView store ? counting(StoreView.class, store) : result;
        }));
    }

    /// Writes versions of 100 kB to [Overwriter], and compacts them.
    private static void overwriteAndCompact(VirtualCluster cluster, Member member, int versions) {
        for (int i = 0; i < versions; i++) {
            member.write(new Command.ModuleRequest(200, List.of(), false, Bytes.utf8("x".repeat(100_000))), _ -> {});
            cluster.virtualEnvironment.run(VirtualCluster.SECOND / 10, () -> false);
        }
        member.write(new Command.Compact(member.store().revision(), 200), _ -> {});
        cluster.virtualEnvironment.run(5 * VirtualCluster.SECOND, () -> false);
    }

    @Test
    void theSpaceOfAFeaturesOldVersionsIsReturnedOnceItCanEndTheAlarm() {
        VirtualCluster cluster = new VirtualCluster(root, 50, 1, 1_000_000);
        MemberId id = new MemberId(1);
        cluster.modules = StateMachineModules.of(new Overwriter(200, "overwriter"));
        cluster.crash(id);
        cluster.start(id);
        Member member = cluster.member(cluster.awaitLeader());
        // The reserve is 1 MB, so the alarm ends when 1.1 MB more are free.
        DiskSpaceMonitor.start(
                counting(Member.class, member),
                cluster.virtualEnvironment.scheduler(new VirtualEnvironment.MemberRun()),
                () -> List.of(new DiskSpace("data", 150_000, 10_000_000)));

        overwriteAndCompact(cluster, member, 6);
        assertThat(defragmentations).isZero();
        overwriteAndCompact(cluster, member, 7);
        assertThat(defragmentations).isOne();
        overwriteAndCompact(cluster, member, 6);
        assertThat(defragmentations).isOne();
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
        DiskHealth disk = cluster.member(LOW_ON_SPACE).condition().disk();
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

        freeBytes = 62 * MIB;
        assertThat(becomes(cluster, false)).as("less than 1.25 reserves").isFalse();
        freeBytes = 63 * MIB;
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

        freeBytes = 62 * MIB;
        journalFreeBytes = 9 * MIB;
        assertThat(becomes(cluster, true)).isTrue();
        journalFreeBytes = 20 * MIB;
        assertThat(becomes(cluster, false))
                .as("the other disk was never nearly full")
                .isTrue();
    }
}
