package io.althing.feature.transactions.state.model;

import io.althing.store.data.Bytes;
import java.util.SortedMap;

/// A call to a participant that is to be made now, with all data that it carries.
///
/// @param team the team whose share pays for the call; empty for none
/// @param beganMillis the time at which the transaction began. It distinguishes transactions that
///     use the same id one after the other
/// @param branch the name of the branch; empty for the check call that asks the sender of a message
///     whether it has committed
/// @param direction whether this is the forward call, the backward call or the check call
/// @param attempt the number of this attempt, starting at 1. The report of the outcome must repeat
///     it
/// @param results the results of earlier saga steps by name: those of the nearest 100 steps, and at
///     most 1 MiB in all. A backward call also gets the result of its own step
public record DueCall(
        String transaction,
        TransactionKind kind,
        String application,
        String team,
        long beganMillis,
        String branch,
        Direction direction,
        int attempt,
        BranchCall call,
        TryState tried,
        Bytes input,
        SortedMap<String, Bytes> results) {
    public enum Direction {
        FORWARD,
        BACKWARD,
        CHECK
    }
}
