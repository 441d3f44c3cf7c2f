package io.althing.raft;

/// The role of a member in Raft. A pre-candidate asks whether it could win an election before it
/// raises its term (Raft thesis §9.6).
public enum RaftRole {
    FOLLOWER,
    PRE_CANDIDATE,
    CANDIDATE,
    LEADER
}
