package io.althing.feature.transactions.state.model;

import io.althing.store.data.Bytes;

/// A branch with what has happened to it.
///
/// @param number its place in the order of registration, from 1
/// @param result of the forward call; at most [BranchSpec#INPUT_BYTES_MAX] bytes. Later steps of a saga
///     get it
/// @param failures how many calls of the current direction have failed in a row
/// @param dueMillis when the next call is due, in milliseconds since 1970; 0 if there is none
/// @param answer what the participant said last, for people; at most 1,024 characters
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
