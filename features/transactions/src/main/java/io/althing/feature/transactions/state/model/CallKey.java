package io.althing.feature.transactions.state.model;

/// Identifies a pending call by its transaction and branch. A branch has only one call at a time.
///
/// @param branch the name of the branch; empty for the check call to the sender of a transactional
///     message
public record CallKey(String transaction, String branch) {}
