package io.althing.protocol.zookeeper.connection;

import io.althing.node.ClusterHealth;
import io.althing.node.ClusterHealth.MemberHealth;
import io.althing.node.Member;
import java.util.List;

/// Counts the followers of this member while it is the leader. Thread-safe.
///
/// The counts are fetched periodically in advance. `nc` closes its side of the connection right
/// after sending a four-letter word, so the response cannot wait for another thread.
public final class FollowerCounts {
    private final Member member;
    private volatile List<MemberHealth> followers = List.of();

    FollowerCounts(Member member) {
        this.member = member;
    }

    /// Refreshes the counts. Call this several times per second.
    public void update() {
        var status = member.status();
        if (status.leaderId() == status.memberId()) {
            member.health(health -> followers = followersOf(status.memberId(), health));
        } else {
            followers = List.of();
        }
    }

    private static List<MemberHealth> followersOf(long leaderId, ClusterHealth health) {
        return health.members().stream()
                .filter(each -> each.id() != leaderId && each.isAlive())
                .toList();
    }

    /// Returns the number of live followers, including learners and followers that have not caught
    /// up.
    public int alive() {
        return followers.size();
    }

    public long caughtUpVoters() {
        return followers.stream()
                .filter(each -> each.isCaughtUp() && each.isVoter())
                .count();
    }

    public long caughtUpLearners() {
        return followers.stream()
                .filter(each -> each.isCaughtUp() && !each.isVoter())
                .count();
    }
}
