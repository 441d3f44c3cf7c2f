package io.althing.feature.transactions.state.model;

/// What the coordinator knows of the work that a branch has done before the decision: `try` of TCC,
/// `prepare` of XA, or the step of a saga. Participants get it with each backward call.
public enum TryState {
    /// The work may have taken effect, or may still take effect.
    UNKNOWN,
    DONE,
    /// The participant has refused the work. An earlier or delayed call may still arrive, so the
    /// participant's barrier must still record the backward call.
    FAILED
}
