package io.althing.node.runtime;

import static io.althing.node.runtime.VirtualCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Outcome;
import io.althing.raft.membership.MemberId;
import io.althing.store.StoreView;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Linearizable reads whose ReadIndex request has no response after half a second, and is repeated.
class SlowReadsTest {
    private static final long MILLI = SECOND / 1000;

    @TempDir
    Path root;

    /// With five members, the read of a follower needs two round trips.
    @ParameterizedTest
    @CsvSource({"3, 300", "5, 150"})
    void aClusterThatAcceptsWritesOverSlowLinksAlsoServesReads(int members, long latencyMillis) {
        var cluster = new VirtualCluster(root, 1, members, 1000);
        MemberId leader = cluster.awaitLeader();
        MemberId follower = cluster.follower(leader);
        cluster.virtualEnvironment.latencyNanos = latencyMillis * MILLI;

        assertThat(cluster.put(follower, "a", "1")).isInstanceOf(Outcome.Answered.class);
        assertThat(cluster.get(follower, "a")).isEqualTo("1");
        assertThat(cluster.get(leader, "a")).isEqualTo("1");

        cluster.crash(follower);
        cluster.start(follower);
        assertThat(cluster.get(follower, "a")).isEqualTo("1");
    }

    @Test
    void aLateResponseConfirmsNoReadThatArrivedAfterItsRequest() {
        var cluster = new VirtualCluster(root, 1, 3, 1000);
        MemberId follower = cluster.follower(cluster.awaitLeader());
        cluster.put(follower, "a", "1");
        cluster.virtualEnvironment.latencyNanos = 400 * MILLI;

        var early = read(cluster, follower);
        cluster.virtualEnvironment.run(700 * MILLI, () -> false);
        var late = read(cluster, follower);

        assertThat(cluster.await(early)).isInstanceOf(Outcome.Answered.class);
        // The late read cannot be confirmed before a whole round trip has passed.
        assertThat(cluster.virtualEnvironment.run(650 * MILLI, () -> late.outcome != null))
                .isFalse();
        assertThat(cluster.await(late)).isInstanceOf(Outcome.Answered.class);
    }

    @Test
    void aLostRequestIsRepeated() {
        var cluster = new VirtualCluster(root, 1, 3, 1000);
        MemberId follower = cluster.follower(cluster.awaitLeader());
        cluster.put(follower, "a", "1");

        cluster.virtualEnvironment.isolate(follower, true);
        var read = read(cluster, follower);
        cluster.virtualEnvironment.run(100 * MILLI, () -> false);
        cluster.virtualEnvironment.isolate(follower, false);

        assertThat(cluster.virtualEnvironment.run(SECOND, () -> read.outcome != null))
                .isTrue();
        assertThat(read.outcome).isInstanceOf(Outcome.Answered.class);
    }

    @Test
    void aReadWithoutAnyResponseTimesOut() {
        var cluster = new VirtualCluster(root, 1, 3, 1000);
        MemberId follower = cluster.follower(cluster.awaitLeader());
        cluster.put(follower, "a", "1");

        cluster.virtualEnvironment.isolate(follower, true);

        assertThat(cluster.await(read(cluster, follower)))
                .isEqualTo(new Outcome.Unavailable<>(Outcome.Reason.TIMED_OUT, true));
    }

    private static VirtualCluster.Pending<StoreView> read(VirtualCluster cluster, MemberId at) {
        var pending = new VirtualCluster.Pending<StoreView>();
        cluster.member(at).awaitLinearizable(pending::set);
        return pending;
    }
}
