package io.althing.node.runtime;

import static io.althing.node.runtime.VirtualCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Outcome;
import io.althing.node.condition.DiskState;
import io.althing.raft.membership.MemberId;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.command.Command;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs in virtual time, with journals whose writes take a given time.
class SickMemberTest {
    @TempDir
    Path root;

    private VirtualCluster cluster;
    private MemberId leader;
    private MemberId follower;

    @BeforeEach
    void start() {
        cluster = new VirtualCluster(root, 65, 3, 1_000_000);
        leader = cluster.awaitLeader();
        follower = cluster.follower(leader);
        run(2);
    }

    private void run(int seconds) {
        cluster.virtualEnvironment.run(seconds * SECOND, () -> false);
    }

    private DiskState state(MemberId id) {
        return cluster.member(id).condition().disk().state;
    }

    /// Writes every two seconds, and returns the states that any member has had meanwhile.
    private Set<DiskState> write(int seconds) {
        Set<DiskState> seen = EnumSet.noneOf(DiskState.class);
        for (int i = 0; i < seconds; i += 2) {
            cluster.putLater(follower, "k", "v", 0);
            cluster.virtualEnvironment.run(2 * SECOND, () -> {
                cluster.members().forEach(member -> seen.add(member.condition().disk().state));
                return false;
            });
        }
        return seen;
    }

    private void reportNearlyFull(MemberId id) {
        var alarm = new MemberAlarm(id.value(), MemberAlarm.Kind.DISK_FULL);
        cluster.member(id).write(new Command.RaiseAlarm(alarm), _ -> {});
        run(1);
        assertThat(state(id)).isEqualTo(DiskState.NEARLY_FULL);
    }

    @Test
    void aLeaderWithASlowDiskStepsAsideAndReturns() {
        cluster.journalDelayNanos = id -> id.equals(leader) ? 19 * SECOND / 10 : 0;

        assertThat(write(10)).containsExactly(DiskState.OK, DiskState.SLOW);
        assertThat(state(leader)).isEqualTo(DiskState.SLOW);
        assertThat(cluster.awaitLeader()).isNotEqualTo(leader);

        cluster.journalDelayNanos = _ -> 0;
        run(25);
        assertThat(state(leader)).isEqualTo(DiskState.OK);
        assertThat(cluster.put(leader, "k", "w")).isInstanceOf(Outcome.Answered.class);
    }

    @Test
    void aFollowerWhoseDiskHangsMustWithdraw() {
        cluster.journalDelayNanos = id -> id.equals(follower) ? 1_000 * SECOND : 0;

        write(6);
        assertThat(state(follower)).isEqualTo(DiskState.SLOW);
        write(6);
        assertThat(state(follower)).isEqualTo(DiskState.HUNG);
    }

    @Test
    void noMemberStepsAsideWhenAllDisksAreSlow() {
        long term = cluster.member(leader).status().term();
        Random random = new Random(65);
        cluster.journalDelayNanos = _ -> random.nextLong(SECOND, 4 * SECOND);
        assertThat(write(20)).containsExactly(DiskState.OK);

        cluster.journalDelayNanos = _ -> 15 * SECOND;
        assertThat(write(6)).containsExactly(DiskState.OK);
        cluster.journalDelayNanos = _ -> 0;
        assertThat(write(20)).containsExactly(DiskState.OK);
        assertThat(cluster.member(leader).status().term()).isEqualTo(term);
    }

    @Test
    void noMemberStepsAsideWhileTheMembersForgetACommonStallAtDifferentTimes() {
        // The periods of a member's measurement begin at its start.
        for (RunningMember member : cluster.members()) {
            MemberId id = new MemberId(member.status().memberId());
            if (!id.equals(leader)) {
                cluster.crash(id);
                cluster.start(id);
                run(1);
            }
        }
        cluster.journalDelayNanos = _ -> 5 * SECOND;
        write(2);
        cluster.journalDelayNanos = _ -> 0;

        assertThat(write(30)).containsExactly(DiskState.OK);
    }

    @Test
    void aSlowMemberStaysWhileTheMajorityNeedsIt() {
        cluster.crash(follower);
        follower = cluster.follower(leader);
        cluster.journalDelayNanos = id -> id.equals(leader) ? 15 * SECOND : 0;

        assertThat(write(14)).containsExactly(DiskState.OK);
    }

    @Test
    void aSickMemberLetsTheHealthyMemberWinElections() {
        reportNearlyFull(follower);

        for (int round = 0; round < 6; round++) {
            MemberId old = cluster.awaitLeader();
            cluster.crash(old);
            assertThat(cluster.awaitLeader()).isNotEqualTo(follower);
            cluster.start(old);
            run(2);
        }
    }

    @Test
    void aSickMemberIsElectedIfNoOtherMemberCanBe() {
        reportNearlyFull(follower);
        MemberId healthy = new MemberId(6 - leader.value() - follower.value());
        cluster.crash(healthy);
        cluster.put(leader, "k", "only the sick member has this");
        cluster.crash(leader);
        cluster.start(healthy);

        assertThat(cluster.awaitLeader()).isEqualTo(follower);
        run(2);
        assertThat(cluster.awaitLeader()).isEqualTo(healthy);
    }
}
