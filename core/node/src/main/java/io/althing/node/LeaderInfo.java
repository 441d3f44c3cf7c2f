package io.althing.node;

import io.althing.raft.RaftRole;
import io.althing.raft.membership.MemberId;
import org.jspecify.annotations.Nullable;

/// This member's Raft role and term, and the leader that it knows.
///
/// @param leader null if no leader is known
public record LeaderInfo(RaftRole role, long term, @Nullable MemberId leader) {
    public static final LeaderInfo UNKNOWN = new LeaderInfo(RaftRole.FOLLOWER, 0, null);

    public boolean isSelf() {
        return role == RaftRole.LEADER;
    }

    public long leaderId() {
        return leader == null ? 0 : leader.value();
    }
}
