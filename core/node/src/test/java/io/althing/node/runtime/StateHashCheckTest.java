package io.althing.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Outcome;
import io.althing.raft.membership.MemberId;
import io.althing.store.cluster.MemberAlarm;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Members with different states.
class StateHashCheckTest {
    private static final long TIMEOUT = 60 * VirtualCluster.SECOND;

    @TempDir
    Path root;

    @Test
    @Tag("extended")
    void aMemberThatDiffersFromTheMajorityStops() {
        VirtualCluster cluster = new VirtualCluster(root, 51, 3, 5);
        MemberId leader = cluster.awaitLeader();
        cluster.put(leader, "a", "1");
        MemberId diverged = cluster.follower(leader);
        cluster.tamper(diverged);
        cluster.start(diverged);
        cluster.put(leader, "b", "2");

        assertThat(cluster.virtualEnvironment.run(TIMEOUT, () -> cluster.stopReason(diverged) != null))
                .isTrue();
        assertThat(cluster.stopReason(diverged)).contains("differs from that of the majority");
        assertThat(cluster.member(leader).store().alarms())
                .containsExactly(new MemberAlarm(diverged.value(), MemberAlarm.Kind.DIVERGED));
        assertThat(cluster.put(leader, "c", "3")).isInstanceOf(Outcome.Answered.class);
    }

    @Test
    void aLeaderThatDiffersIsDetectedToo() {
        VirtualCluster cluster = new VirtualCluster(root, 52, 3, 5);
        MemberId diverged = cluster.awaitLeader();
        cluster.put(diverged, "a", "1");
        cluster.tamper(diverged);
        cluster.start(diverged);
        MemberId next = cluster.awaitLeader();
        if (!next.equals(diverged)) {
            cluster.member(next).transferLeadership(diverged.value());
            assertThat(cluster.virtualEnvironment.run(
                            TIMEOUT, () -> cluster.awaitLeader().equals(diverged)))
                    .isTrue();
        }
        cluster.put(diverged, "b", "2");
        assertThat(cluster.virtualEnvironment.run(TIMEOUT, () -> cluster.stopReason(diverged) != null))
                .isTrue();
        MemberId leader = cluster.awaitLeader();
        assertThat(cluster.put(leader, "c", "3")).isInstanceOf(Outcome.Answered.class);
    }

    @Test
    void withoutAMajorityWritesAreRefused() {
        VirtualCluster cluster = new VirtualCluster(root, 53, 2, 5);
        MemberId leader = cluster.awaitLeader();
        cluster.put(leader, "a", "1");
        MemberId diverged = cluster.follower(leader);
        cluster.tamper(diverged);
        cluster.start(diverged);
        MemberId next = cluster.awaitLeader();
        cluster.put(next, "b", "2");
        assertThat(cluster.virtualEnvironment.run(
                        TIMEOUT, () -> cluster.member(next).store().alarms().size() == 2))
                .isTrue();
        assertThat(cluster.put(cluster.awaitLeader(), "c", "3").toString()).contains("CORRUPT");
    }

    @Test
    void anIdleClusterWritesNothing() {
        VirtualCluster cluster = new VirtualCluster(root, 54, 3, 1000);
        MemberId leader = cluster.awaitLeader();
        cluster.put(leader, "a", "1");
        cluster.virtualEnvironment.run(TIMEOUT, () -> false);
        long index = cluster.member(leader).status().appliedIndex();
        cluster.virtualEnvironment.run(TIMEOUT, () -> false);
        assertThat(cluster.member(leader).status().appliedIndex()).isEqualTo(index);
    }

    @Test
    void withTheInitialCheckAMemberThatDiffersNeverServesARead() {
        VirtualCluster cluster = new VirtualCluster(root, 55, 3, 5);
        MemberId leader = cluster.awaitLeader();
        cluster.put(leader, "a", "1");
        MemberId diverged = cluster.follower(leader);
        cluster.tamper(diverged);
        cluster.checksInitialState = true;
        cluster.start(diverged);
        var outcomes = new ArrayList<Outcome<?>>();
        cluster.member(diverged).awaitLinearizable(outcomes::add);

        assertThat(cluster.virtualEnvironment.run(TIMEOUT, () -> cluster.stopReason(diverged) != null))
                .isTrue();
        assertThat(cluster.stopReason(diverged)).contains("differs from that of the majority");
        assertThat(outcomes).noneMatch(Outcome.Answered.class::isInstance);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void membersThatAgreePassTheInitialCheckWhenAllRestart(int members) {
        VirtualCluster cluster = new VirtualCluster(root, 56, members, 5);
        cluster.put(cluster.awaitLeader(), "a", "1");
        List<MemberId> all =
                LongStream.rangeClosed(1, members).mapToObj(MemberId::new).toList();
        all.forEach(cluster::crash);
        cluster.checksInitialState = true;
        all.forEach(cluster::start);
        cluster.awaitLeader();

        assertThat(all).allMatch(each -> "1".equals(cluster.get(each, "a")));
    }
}
