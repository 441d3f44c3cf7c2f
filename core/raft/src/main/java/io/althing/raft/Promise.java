package io.althing.raft;

import io.althing.raft.log.LogPosition;

/// What other members may rely on this member to remember: its term, its vote in that term, and the
/// entries that it has stored for the leader of that term (Raft §5.2, figure 2). The promise of a member
/// only grows, unless the member loses durable writes.
///
/// @param index the index of the last entry of `term` that the member has; 0 if it has none. Entries
///     of earlier terms are left out, because a leader may replace them, and never commits them by
///     counting (§5.4.2)
public record Promise(long term, boolean hasVoted, long index) {
    public static final Promise NONE = new Promise(0, false, 0);

    /// Returns the promise that a member with this status has made once the status is durable.
    public static Promise of(Raft.RaftStatus status) {
        LogPosition last = status.last();
        return new Promise(status.term(), status.vote() != null, last.term() == status.term() ? last.index() : 0);
    }

    /// Returns whether a member with this promise has kept `other`.
    public boolean covers(Promise other) {
        return term != other.term ? term > other.term : index >= other.index && (hasVoted || !other.hasVoted);
    }

    /// Returns the smallest promise that covers both.
    public Promise merge(Promise other) {
        if (term != other.term) {
            return term > other.term ? this : other;
        }
        return new Promise(term, hasVoted || other.hasVoted, Math.max(index, other.index));
    }
}
