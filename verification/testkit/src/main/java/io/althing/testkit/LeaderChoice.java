package io.althing.testkit;

import io.althing.testkit.process.Polling;
import java.time.Duration;

/// Moves the leadership of a [TestCluster] to a chosen member. This is useful when the members have
/// different flags.
public final class LeaderChoice {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private LeaderChoice() {}

    /// Transfers the leadership to a member, and returns when a majority of the members knows the
    /// new leader.
    ///
    /// @throws IllegalStateException if the member is stopped
    /// @throws AssertionError if the member does not become the leader within 60 s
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
