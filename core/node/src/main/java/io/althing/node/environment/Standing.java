package io.althing.node.environment;

import io.althing.raft.log.LogPosition;

/// The result of checking a member's files against a [io.althing.raft.Promise] that a peer
/// remembers, which is a vote or an acknowledgement of that member. A member forgets promises if it
/// is started on an old copy of its data directory.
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
