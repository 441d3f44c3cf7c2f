package io.althing.node;

import java.util.List;

/// Reports which members are alive and caught up, as the leader sees it. If no leader responds, the
/// member that was asked gives its own view: the members that it is connected to count as alive,
/// and none counts as caught up.
///
/// @param leaderId the id of the leader; 0 if no leader responded
/// @param members all voters and learners, including the leader, sorted by id
public record ClusterHealth(long leaderId, long term, List<MemberHealth> members) {
    /// The number of committed entries that a member may lack and still count as caught up. It is
    /// the default of `MaxTrailingLogs` in Consul's autopilot.
    public static final long TRAILING_ENTRIES_MAX = 250;

    public ClusterHealth {
        members = List.copyOf(members);
    }

    /// The health of one member.
    ///
    /// @param isAlive whether the member is connected, and has responded within the election
    ///     timeout
    /// @param isCaughtUp whether the member is alive, and lacks at most [#TRAILING_ENTRIES_MAX]
    ///     committed entries
    /// @param lastContactMillis the time since the member's last message or, if there was none,
    ///     since the observing member started
    /// @param matchIndex the index of the last entry that the member is known to hold; 0 if that is
    ///     unknown
    public record MemberHealth(
            long id, boolean isVoter, boolean isAlive, boolean isCaughtUp, long lastContactMillis, long matchIndex) {}

    public boolean isAlive(long memberId) {
        return members.stream().anyMatch(member -> member.id() == memberId && member.isAlive());
    }

    /// How many more voters can fail before the cluster loses its majority.
    public int failureTolerance() {
        List<MemberHealth> voters =
                members.stream().filter(MemberHealth::isVoter).toList();
        int caughtUp = (int) voters.stream().filter(MemberHealth::isCaughtUp).count();
        return Math.max(0, caughtUp - (voters.size() / 2 + 1));
    }
}
