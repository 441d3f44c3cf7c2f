package io.althing.node.runtime;

import static io.althing.node.runtime.VirtualCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.MemberOptions;
import io.althing.node.Outcome;
import io.althing.node.condition.Warmth.State;
import io.althing.raft.membership.MemberId;
import io.althing.store.cluster.FeatureLevel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A member that has just started, among others. One change a second makes these clusters busy.
@Tag("extended")
class WarmUpTest {
    private static final int WARM_UP_SECONDS = 12;
    private static final long STEP = SECOND / 2;

    @TempDir
    Path root;

    private VirtualCluster cluster;
    private MemberId leader;
    private MemberId cold;
    private MemberId warm;

    private void start(long seed, int members) {
        var warmUp = new MemberOptions.WarmUp(Duration.ofSeconds(WARM_UP_SECONDS), 1);
        cluster = new VirtualCluster(root, seed, members, 1_000, FeatureLevel.NEWEST, warmUp);
        leader = cluster.awaitLeader();
        // As in a server, a read makes each member find out that it has caught up.
        cluster.members().forEach(member -> member.awaitLinearizable(_ -> {}));
    }

    /// Starts three members, lets them get warm, and restarts a follower.
    private void restartFollower(long seed, boolean isBusy) {
        start(seed, 3);
        idle((WARM_UP_SECONDS + 1) * SECOND);
        cold = cluster.follower(leader);
        warm = LongStream.rangeClosed(1, 3)
                .mapToObj(MemberId::new)
                .filter(id -> !id.equals(leader) && !id.equals(cold))
                .findFirst()
                .orElseThrow();
        if (isBusy) {
            write(3, cold);
        }
        cluster.crash(cold);
        cluster.start(cold);
        cluster.get(cold, "key");
    }

    private void idle(long nanos) {
        cluster.virtualEnvironment.run(nanos, () -> false);
    }

    /// Writes for some seconds, and returns the states that a member had meanwhile.
    private Set<State> write(int seconds, MemberId observed) {
        Set<State> states = EnumSet.noneOf(State.class);
        for (int i = 0; i < 2 * seconds; i++) {
            assertThat(cluster.put(leader, "key", "value")).isInstanceOf(Outcome.Answered.class);
            idle(STEP);
            states.add(state(observed));
        }
        return states;
    }

    private State state(MemberId id) {
        return cluster.member(id).condition().warmth().state();
    }

    @Test
    void aRestartedMemberOfABusyClusterWarmsUpForAFixedTime() {
        restartFollower(1, true);
        assertThat(state(cold)).as("as soon as it has caught up").isEqualTo(State.WARMING_UP);
        assertThat(write(WARM_UP_SECONDS - 1, cold)).containsExactly(State.WARMING_UP);
        assertThat(cluster.member(warm).condition().warmth().isPeerAvoided(cold.value()))
                .isTrue();
        assertThat(cluster.put(cold, "served", "meanwhile")).isInstanceOf(Outcome.Answered.class);

        write(2, cold);

        assertThat(state(cold)).isEqualTo(State.WARM);
        assertThat(cluster.member(warm).condition().warmth().isPeerWarm(cold.value()))
                .isTrue();
    }

    @Test
    void anIdleClusterHoldsNoMemberUpAndALaterLoadDoesNotChangeThat() {
        restartFollower(2, false);
        assertThat(state(cold)).isEqualTo(State.COLD);
        idle(3 * SECOND);
        assertThat(write(4, cold)).containsExactly(State.COLD);
    }

    @Test
    void theWarmUpEndsWithTheLoad() {
        restartFollower(3, true);
        idle(7 * SECOND);
        assertThat(state(cold)).isEqualTo(State.COLD);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void membersThatStartTogetherDoNotWait(int members) {
        start(4, members);
        assertThat(write(WARM_UP_SECONDS + 1, new MemberId(1))).containsExactly(State.COLD, State.WARM);
    }

    @Test
    void aMemberServesAtOnceWhenTheLastWarmMemberIsGone() {
        restartFollower(5, true);
        cluster.crash(warm);
        idle(SECOND / 100);
        assertThat(state(cold)).isEqualTo(State.WARMING_UP);
        cluster.crash(leader);
        idle(SECOND / 100);
        assertThat(state(cold)).isEqualTo(State.COLD);
    }

    @Test
    void aWarmMemberThatStopsIsNoSubstitute() {
        restartFollower(6, true);
        cluster.member(warm).condition().warmth().stop();
        cluster.member(leader).condition().warmth().stop();
        idle(SECOND / 4);
        assertThat(state(cold)).isEqualTo(State.COLD);
    }

    @ParameterizedTest
    @ValueSource(longs = {7, 8, 9, 10})
    void theWarmMemberWinsTheElection(long seed) {
        restartFollower(seed, true);
        write(1, cold);
        cluster.crash(leader);
        assertThat(cluster.awaitLeader()).isEqualTo(warm);
    }

    @ParameterizedTest
    @ValueSource(longs = {7, 8})
    void aLeaderThatStopsHandsOverToTheWarmMember(long seed) {
        restartFollower(seed, true);
        write(1, cold);
        cluster.member(leader).transferLeadershipBeforeStop(() -> {});
        idle(STEP);
        assertThat(cluster.awaitLeader()).isEqualTo(warm);
    }

    @Test
    void aMemberThatIsMadeTheLeaderIsReady() {
        restartFollower(11, true);
        write(1, cold);
        cluster.member(leader).transferLeadership(cold.value());
        idle(STEP);
        assertThat(cluster.awaitLeader()).isEqualTo(cold);
        assertThat(state(cold)).isEqualTo(State.COLD);
    }
}
