package io.althing.node.recovery;

/// The error texts of a member that stops because the leader may lack committed entries that this
/// member has. Its data may be the last copy of those writes.
public final class DivergedHistory {
    private static final String ADVICE = ". This member stops and keeps its data, which may be the last copy of those"
            + " writes. Run `althing ctl history compare` with its data directory, and see \"When the leader lacks"
            + " committed writes\" in docs/operate/members.md";

    /// The member has compared its committed entries with the leader's log.
    public static final String CERTAIN = "the leader lacks committed writes that this member has" + ADVICE;

    /// The member has stopped with one of the other messages, and has been started again.
    static final String STOPPED_BEFORE =
            "this member has stopped before, because the leader may lack writes" + " that this member has" + ADVICE;

    private DivergedHistory() {}

    /// Returns the message for a member that knows only that an election was unsafe.
    ///
    /// @param peer the name of the member that has voted after it had forgotten writes
    static String possible(String peer) {
        return "member " + peer + " has voted on an old copy of its data directory, so the leader may lack writes"
                + " that this member has" + ADVICE;
    }
}
