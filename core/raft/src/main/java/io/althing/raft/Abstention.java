package io.althing.raft;

import io.althing.raft.log.LogPosition;
import io.althing.raft.log.RaftLog;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Keeps a member that has forgotten votes or acknowledgements out of all majorities, until they no
/// longer matter. The member goes through two phases:
///
/// 1. It is *silent*: it only asks the leader for a *barrier*, which is a new, empty entry. The other
///    members must commit the barrier without it.
/// 2. It follows the leader and acknowledges entries, but does not vote until it has the barrier.
///
/// Why this is safe: the barrier is committed without this member. So every majority contains
/// another member that has stored the barrier and has not lost it. That has two consequences:
///
/// - A forgotten vote no longer counts. A candidate that received such a vote lacks the barrier, so
///   it cannot collect a majority.
/// - A forgotten acknowledgement does no harm. All entries that were committed with it come before
///   the barrier, so this member has stored those entries again before it votes.
///
/// The recovery of Viewstamped Replication (Liskov and Cowling 2012, §4.3) has the same purpose.
final class Abstention {
    /// The id of the current request for a barrier; null if the member does not abstain.
    private @Nullable Long barrierId;

    private @Nullable LogPosition barrier;

    void begin(long id) {
        barrierId = id;
        barrier = null;
    }

    /// Returns whether the member may neither vote nor campaign.
    boolean isActive() {
        return barrierId != null;
    }

    /// Returns whether the member may not acknowledge anything either.
    boolean isSilent() {
        return barrierId != null && barrier == null;
    }

    /// Returns the request to send to the leader of `term`. Call this only while the member is silent.
    RaftMessage.BarrierRequest request(long term) {
        return new RaftMessage.BarrierRequest(term, Objects.requireNonNull(barrierId));
    }

    /// Ends the silence if the reply answers the current request, and returns whether it did.
    boolean accept(RaftMessage.BarrierReply reply) {
        boolean isAnswer = isSilent() && Long.valueOf(reply.barrierId()).equals(barrierId);
        if (isAnswer) {
            barrier = new LogPosition(reply.term(), reply.index());
        }
        return isAnswer;
    }

    /// Ends the abstention if the barrier is durable in this log. Returns the barrier in that case,
    /// and otherwise null.
    @Nullable
    LogPosition endIfCaughtUp(RaftLog log) {
        LogPosition reached = barrier;
        if (reached == null || Math.min(log.commitIndex(), log.durableIndex()) < reached.index()) {
            return null;
        }
        barrierId = null;
        barrier = null;
        return reached;
    }
}
