package io.althing.client.transaction;

/// Tells a participant what to do with a call; see [Transactions#enter].
public enum BarrierEntry {
    /// The call has arrived for the first time, so do the work.
    FIRST,
    /// The call has arrived before, and its work was either completed or interrupted. Repeat the
    /// work if it is idempotent; otherwise check whether it was completed.
    REPEATED,
    /// The call undoes work that never began, and that the barrier rejects from now on. Do nothing
    /// and reply with [Reply#done()].
    NOTHING_TO_UNDO,
    /// The branch has already been undone. Do nothing and reply with [Reply#refused].
    TOO_LATE
}
