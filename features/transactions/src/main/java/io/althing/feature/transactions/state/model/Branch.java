package io.althing.feature.transactions.state.model;

import io.althing.store.data.Bytes;

/// A branch of a transaction, with its definition and its progress.
///
/// @param number its place in the order of registration, starting at 1
/// @param result the result of its forward call, which later steps of a saga receive; at most
///     [BranchSpec#INPUT_BYTES_MAX] bytes
/// @param failures how many calls in the current direction have failed in a row
/// @param dueMillis when the next call is due, in milliseconds since 1970; 0 if there is none
/// @param answer the participant's last answer, for human readers; at most 1,024 characters
public record Branch(
        String transaction,
        int number,
        BranchSpec spec,
        BranchState state,
        TryState tried,
        Bytes result,
        int failures,
        long dueMillis,
        String answer,
        BranchTimes times) {}
