package io.althing.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.node.Member.MemberStatus;
import io.althing.node.MemberStartException;
import io.althing.raft.membership.MemberId;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.CommandResult;
import io.althing.store.command.MembershipChange;
import io.althing.store.encoding.MetaRows;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two versions of the program in one cluster.
class FeatureGateTest {
    private static final long TIMEOUT = 20 * VirtualCluster.SECOND;
    private static final int NEXT = FeatureLevel.NEWEST + 1;

    @TempDir
    Path root;

    private static int level(VirtualCluster cluster, MemberId id) {
        return cluster.member(id).store().membership().featureLevel();
    }

    private static boolean isEverywhere(VirtualCluster cluster, int level) {
        return cluster.members().stream()
                .allMatch(member -> member.store().membership().featureLevel() == level);
    }

    @Test
    void theLevelIsRaisedOnceAllMembersSupportIt() {
        VirtualCluster cluster = new VirtualCluster(root, 61, 3, 5, FeatureLevel.FIRST);
        MemberId leader = cluster.awaitLeader();
        cluster.put(leader, "a", "1");
        assertThat(level(cluster, leader)).isEqualTo(FeatureLevel.FIRST);
        cluster.featureLevelMax = NEXT;
        for (long id = 1; id <= 3; id++) {
            cluster.virtualEnvironment.run(TIMEOUT, () -> false);
            assertThat(isEverywhere(cluster, FeatureLevel.FIRST)).isTrue();
            cluster.crash(new MemberId(id));
            cluster.start(new MemberId(id));
            cluster.put(cluster.awaitLeader(), "b", "" + id);
        }
        assertThat(cluster.virtualEnvironment.run(TIMEOUT, () -> isEverywhere(cluster, NEXT)))
                .isTrue();
        assertThat(cluster.get(new MemberId(1), "b")).isEqualTo("3");
    }

    @Test
    void anIdleClusterRaisesTheLevelSoonAfterItsLastUpgrade() {
        VirtualCluster cluster = new VirtualCluster(root, 64, 3, 5, FeatureLevel.FIRST);
        MemberId last = cluster.follower(cluster.awaitLeader());
        cluster.featureLevelMax = NEXT;
        for (long id = 1; id <= 3; id++) {
            if (id != last.value()) {
                cluster.crash(new MemberId(id));
                cluster.start(new MemberId(id));
                cluster.put(cluster.awaitLeader(), "b", "" + id);
            }
        }
        if (cluster.awaitLeader().equals(last)) {
            cluster.member(last).transferLeadership(cluster.follower(last).value());
        }
        cluster.virtualEnvironment.run(5 * VirtualCluster.SECOND, () -> false);
        cluster.member(last).store().flush();

        cluster.crash(last);
        cluster.start(last);

        assertThat(cluster.virtualEnvironment.run(3 * VirtualCluster.SECOND, () -> isEverywhere(cluster, NEXT)))
                .isTrue();
    }

    @Test
    void aNewMemberPublishesItsDetailsAgainIfTheFirstAttemptIsLost() {
        VirtualCluster cluster = new VirtualCluster(root, 65, 3, 5, NEXT);
        Supplier<Optional<MemberStatus>> publishing = () -> cluster.members().stream()
                .filter(member -> member.pendingWrites() > 0)
                .map(RunningMember::status)
                .filter(status -> status.leaderId() != status.memberId())
                .findFirst();
        cluster.virtualEnvironment.run(TIMEOUT, () -> publishing.get().isPresent());
        MemberId follower = new MemberId(publishing.get().orElseThrow().memberId());

        cluster.virtualEnvironment.isolate(follower, true);
        cluster.virtualEnvironment.run(TIMEOUT, () -> false);
        assertThat(isEverywhere(cluster, FeatureLevel.FIRST)).isTrue();
        cluster.virtualEnvironment.isolate(follower, false);

        assertThat(cluster.virtualEnvironment.run(TIMEOUT, () -> isEverywhere(cluster, NEXT)))
                .isTrue();
    }

    @Test
    void aMemberWithoutTheFeaturesInUseDoesNotStart() {
        VirtualCluster cluster = new VirtualCluster(root, 62, 3, 5, NEXT);
        MemberId old = cluster.follower(cluster.awaitLeader());
        assertThat(cluster.virtualEnvironment.run(TIMEOUT, () -> isEverywhere(cluster, NEXT)))
                .isTrue();
        Engine engine = cluster.member(old).store().engine();
        Engine.Batch laterFormat = engine.newBatch();
        laterFormat.put(Column.META, MetaRows.stateKey(), new byte[] {1});
        engine.write(laterFormat);
        cluster.member(old).store().flush();
        cluster.crash(old);
        cluster.featureLevelMax = FeatureLevel.FIRST;
        assertThatThrownBy(() -> cluster.start(old))
                .hasRootCauseInstanceOf(MemberStartException.class)
                .rootCause()
                .hasMessageContaining("uses feature level " + NEXT)
                .hasMessageContaining("goes to 1 only");
    }

    @Test
    void aJoiningMemberWithoutTheFeaturesInUseStops() {
        VirtualCluster cluster = new VirtualCluster(root, 63, 3, 5, NEXT);
        MemberId leader = cluster.awaitLeader();
        assertThat(cluster.virtualEnvironment.run(TIMEOUT, () -> isEverywhere(cluster, NEXT)))
                .isTrue();
        cluster.virtualEnvironment.run(TIMEOUT, () -> false);
        MemberId joining = new MemberId(20);
        VirtualCluster.Pending<CommandResult> pending = new VirtualCluster.Pending<>();
        cluster.member(leader)
                .changeMembers(
                        Caller.ANONYMOUS,
                        new MembershipChange.Add(joining.value(), VirtualCluster.urls(joining), false, 1),
                        pending::set);
        cluster.await(pending);
        cluster.featureLevelMax = FeatureLevel.FIRST;
        cluster.join(joining);
        assertThat(cluster.virtualEnvironment.run(TIMEOUT, () -> cluster.stopReason(joining) != null))
                .isTrue();
        assertThat(cluster.stopReason(joining)).contains("uses feature level " + NEXT);
    }
}
