package io.althing.client.transaction;

import io.althing.client.kv.Bytes;
import java.util.List;

/// A transaction with its branches.
///
/// @param branches in the order in which they were added
public record TransactionDescription(TransactionSummary summary, List<BranchDescription> branches) {
    public TransactionDescription {
        branches = List.copyOf(branches);
    }

    static TransactionDescription of(io.althing.api.v1.TransactionDescription wire) {
        return new TransactionDescription(
                TransactionSummary.of(wire.getSummary()),
                wire.getBranchesList().stream().map(BranchDescription::of).toList());
    }

    public TransactionSummary.State state() {
        return summary.state();
    }

    /// Returns whether the transaction has committed and all its branches are done. Returns false
    /// while it is still running.
    public boolean isCommitted() {
        return summary.state() == TransactionSummary.State.COMMITTED;
    }

    /// Returns the result of a step of a saga; empty if it has none.
    public Bytes result(String step) {
        return branches.stream()
                .filter(each -> each.branch().name().equals(step))
                .map(BranchDescription::result)
                .findFirst()
                .orElse(Bytes.EMPTY);
    }
}
