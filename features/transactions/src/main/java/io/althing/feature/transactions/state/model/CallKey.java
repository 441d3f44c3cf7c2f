package io.althing.feature.transactions.state.model;

/// Names a branch, which has one call at a time.
///
/// @param branch empty for the question to the sender of a message
public record CallKey(String transaction, String branch) {}
