package io.althing.client.transaction;

/// What a participant should do with a call, see [Transactions#enter].
public enum BarrierEntry {
    /// Do the work.
    FIRST,
    /// The call came before. Its work is done, or was interrupted: repeat it if that is harmless,
    /// otherwise find out.
    REPEATED,
    /// The work to undo was never begun, and is refused from now on: respond that it is done.
    NOTHING_TO_UNDO,
    /// The branch was undone already: do nothing, and respond that it is refused.
    TOO_LATE
}
