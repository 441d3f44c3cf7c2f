package io.althing.raft;

import io.althing.raft.membership.MemberId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The linearizable reads that wait at the leader (thesis §6.4). Before it serves a read, the
/// leader must confirm that it still leads. It does so with a *round*: heartbeats that are sent
/// after the read arrived, and that a majority acknowledges in this term. The read may then be
/// served at the commit index from the start of the round.
///
/// The leader numbers the rounds of its term, so an old acknowledgement never confirms a newer
/// read. A read that arrives during a round waits for the next round.
///
/// A follower's read needs no round if that follower and the leader are a majority: the request was
/// sent in this term, so no later leader had been elected by then.
final class PendingReads {
    /// A read that waits for confirmation.
    ///
    /// @param requester the follower that forwarded the read; null if it is this member's own read
    record PendingRead(@Nullable MemberId requester, long readId) {}

    private List<PendingRead> waiting = new ArrayList<>();
    private List<PendingRead> inRound = new ArrayList<>();
    private long round;
    private long roundCommitIndex;

    /// Returns the number of the newest round. Every append and heartbeat carries this number.
    long round() {
        return round;
    }

    void add(PendingRead read) {
        waiting.add(read);
    }

    boolean isRoundOpen() {
        return !inRound.isEmpty();
    }

    boolean isAnyWaiting() {
        return !waiting.isEmpty();
    }

    /// Starts a round for all waiting reads.
    void start(long commitIndex) {
        round++;
        roundCommitIndex = commitIndex;
        inRound = waiting;
        waiting = new ArrayList<>();
    }

    long roundCommitIndex() {
        return roundCommitIndex;
    }

    /// Ends the current round after a majority has confirmed it, and returns its reads.
    List<PendingRead> confirmed() {
        List<PendingRead> reads = inRound;
        inRound = new ArrayList<>();
        return reads;
    }

    /// Removes and returns all reads after leadership is lost. None of them may be served.
    List<PendingRead> abandon() {
        List<PendingRead> reads = new ArrayList<>(inRound);
        reads.addAll(waiting);
        inRound = new ArrayList<>();
        waiting = new ArrayList<>();
        return reads;
    }
}
