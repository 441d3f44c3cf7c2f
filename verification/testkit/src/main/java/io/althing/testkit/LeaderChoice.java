package io.althing.testkit;

import io.althing.testkit.process.Polling;
import java.time.Duration;

/// Chooses the leader of a [TestCluster], for members that differ in their flags.
public final class LeaderChoice {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private LeaderChoice() {}

    /// Makes a member the leader, and returns when a majority knows that.
    ///
    /// @throws IllegalStateException if the member is stopped
    /// @throws AssertionError if it does not lead within 60 s
    public static void move(TestCluster cluster, int member) {
        long id = cluster.member(member).status().memberId();
        Polling.await("member " + member + " leads", LIMIT, () -> {
            int leader = cluster.leader();
            if (leader != member) {
                cluster.member(leader).transferLeadership(id);
            }
            return leader == member;
        });
    }
}
