package io.althing.feature.transactions.state.model;

import io.althing.store.data.Bytes;
import java.util.SortedMap;

/// A call that is to be made now.
///
/// @param branch empty for the question whether the sender of a message has committed
/// @param direction what it is for
/// @param attempt from 1; the report of its outcome must name it
/// @param results of a saga's steps that came before, by name: of the 100 nearest at most, and at most
///     1 MiB in all. A backward call also gets that of its own step
public record DueCall(
        String transaction,
        TransactionKind kind,
        String application,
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
