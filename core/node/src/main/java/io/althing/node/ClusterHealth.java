package io.althing.node;

import java.util.List;

/// Which members are alive and caught up, as the leader sees it. If no leader responds, it is the
/// view of the member that was asked: the members that it has a connection to are alive, and none is
/// caught up.
///
/// @param leaderId 0 if no leader responded
/// @param members voters and learners, with the leader, by id
public record ClusterHealth(long leaderId, long term, List<MemberHealth> members) {
    /// The default of `MaxTrailingLogs` in Consul's autopilot.
    public static final long TRAILING_ENTRIES_MAX = 250;

    public ClusterHealth {
        members = List.copyOf(members);
    }

    /// @param isAlive whether it is connected, and has responded within the election timeout
    /// @param isCaughtUp whether it is alive, and lacks at most [#TRAILING_ENTRIES_MAX] committed
    ///     entries
    /// @param lastContactMillis the time since its last message, or since the start of the observer
    /// @param matchIndex the last entry that it is known to hold; 0 if that is unknown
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
