package io.althing.feature.transactions.state.model;

/// What the coordinator knows of the work that a branch has done before the decision: `try` of TCC,
/// `prepare` of XA, or the step of a saga. Participants get it with each backward call.
public enum TryState {
    /// It may have taken effect, or may still do so.
    UNKNOWN,
    DONE,
    /// The participant has refused it. An earlier or delayed call may still arrive, so the barrier has
    /// to know of the backward call.
    FAILED
}
