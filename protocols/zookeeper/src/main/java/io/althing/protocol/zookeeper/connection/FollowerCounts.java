package io.althing.protocol.zookeeper.connection;

import io.althing.node.ClusterHealth;
import io.althing.node.ClusterHealth.MemberHealth;
import io.althing.node.Member;
import java.util.List;

/// Counts the members that follow this one while it leads. Any thread.
///
/// The counts are fetched in advance: `nc` closes its side of the connection after the word, so a
/// response cannot wait for another thread.
public final class FollowerCounts {
    private final Member member;
    private volatile List<MemberHealth> followers = List.of();

    FollowerCounts(Member member) {
        this.member = member;
    }

    /// To be called several times in a second.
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

    /// Voters and learners, whether they have caught up or not.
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
