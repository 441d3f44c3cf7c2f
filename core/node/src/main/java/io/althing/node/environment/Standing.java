package io.althing.node.environment;

import io.althing.raft.log.LogPosition;

/// Says whether a member has kept a promise that a peer remembers.
public sealed interface Standing {
    /// The member has kept the promise, or has rejoined since it forgot the promise.
    record Intact() implements Standing {}

    /// The member has forgotten a promise, and abstains until it has rejoined.
    record Abstaining() implements Standing {}

    /// The member has forgotten the promise, and learns of that too late: it has voted since, and a
    /// leader was elected. That leader may lack committed entries after `copyEnd`.
    ///
    /// @param copyEnd the last entry of the old log on which the member started
    record VotedSince(LogPosition copyEnd) implements Standing {}
}
