package io.althing.node.runtime;

import static io.althing.node.runtime.VirtualCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.ClusterHealth;
import io.althing.node.ClusterHealth.MemberHealth;
import io.althing.raft.membership.MemberId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What members report about the health of each other.
class ClusterHealthTest {
    private VirtualCluster cluster;
    private MemberId leader;
    private MemberId follower;
    private MemberId other;

    @BeforeEach
    void start(@TempDir Path root) {
        cluster = new VirtualCluster(root, 41, 3, 1_000);
        leader = cluster.awaitLeader();
        follower = cluster.follower(leader);
        other = new MemberId(1 + 2 + 3 - leader.value() - follower.value());
        pass(SECOND);
    }

    private void pass(long nanos) {
        cluster.virtualEnvironment.run(nanos, () -> false);
    }

    private ClusterHealth health(MemberId at) {
        List<ClusterHealth> replies = new ArrayList<>();
        cluster.member(at).health(replies::add);
        cluster.virtualEnvironment.run(2 * SECOND, () -> !replies.isEmpty());
        assertThat(replies).hasSize(1);
        return replies.getFirst();
    }

    private MemberHealth ofOther() {
        return health(follower).members().get((int) other.value() - 1);
    }

    @Test
    void everyMemberReportsTheViewOfTheLeader() {
        for (MemberId at : List.of(leader, follower, other)) {
            ClusterHealth health = health(at);

            assertThat(health.leaderId()).isEqualTo(leader.value());
            assertThat(health.members()).hasSize(3).allMatch(member -> member.isAlive() && member.isCaughtUp());
            assertThat(health.failureTolerance()).isEqualTo(1);
        }
    }

    @Test
    void aCrashedMemberUsesUpTheFailureToleranceAtOnce() {
        cluster.crash(other);

        assertThat(health(follower).isAlive(other.value())).isFalse();
        assertThat(health(follower).failureTolerance()).isZero();
    }

    @Test
    void aSilentMemberIsNotAliveAfterAnElectionTimeout() {
        cluster.virtualEnvironment.isolate(other, true);
        pass(3 * SECOND);

        assertThat(ofOther().isAlive()).isFalse();
        assertThat(ofOther().lastContactMillis()).isBetween(3_000L, 3_200L);
        assertThat(cluster.member(other).sinceLeaderContact().toMillis()).isBetween(3_000L, 3_200L);
        assertThat(cluster.member(follower).sinceLeaderContact().toMillis()).isLessThan(200);
    }

    @Test
    void aMemberThatReturnsIsCaughtUpOnlyWithTheEntriesThatItMissed() {
        cluster.crash(other);
        for (int i = 0; i <= ClusterHealth.TRAILING_ENTRIES_MAX; i++) {
            cluster.put(leader, "key", "value");
        }
        cluster.start(other);

        List<MemberHealth> seen = new ArrayList<>();
        for (int i = 0; i < 5_000 && (seen.isEmpty() || !seen.getLast().isCaughtUp()); i++) {
            pass(SECOND / 5_000);
            seen.add(health(leader).members().get((int) other.value() - 1));
        }

        assertThat(seen).anyMatch(member -> member.isAlive() && !member.isCaughtUp());
        assertThat(health(follower).failureTolerance()).isEqualTo(1);
    }

    @Test
    void withoutAResponseOfTheLeaderAMemberReportsItsOwnConnections() {
        cluster.crash(other);
        cluster.virtualEnvironment.isolate(leader, true);

        ClusterHealth health = health(follower);

        assertThat(health.leaderId()).isZero();
        assertThat(health.isAlive(follower.value())).isTrue();
        assertThat(health.isAlive(other.value())).isFalse();
        assertThat(health.members()).noneMatch(MemberHealth::isCaughtUp);
    }
}
