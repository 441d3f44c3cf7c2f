package io.althing.feature.transactions.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The state of one branch in the database of a simulated participant.
final class BranchWork {
    final String name;

    /// The saga steps that must be done before this step.
    final List<BranchWork> before;

    final List<BranchWork> after = new ArrayList<>();

    /// The rows that this branch changes, each with its previous writer.
    final SortedMap<String, String> rows = new TreeMap<>();

    /// Whether the branch's work has taken effect: its saga step, TCC `try`, change of rows, or
    /// message delivery.
    boolean isDone;

    boolean isConfirmed;

    /// Whether the application knows that the transaction has this branch.
    boolean isAdded;

    /// Whether the backward call has arrived. It has undone the work, or it makes the participant
    /// refuse the work if that arrives later.
    boolean isUndone;

    BranchWork(String name, List<BranchWork> before) {
        this.name = name;
        this.before = before;
        before.forEach(each -> each.after.add(this));
    }

    boolean hasEffect() {
        return isDone && !isUndone;
    }

    @Override
    public String toString() {
        return name + (isDone ? " done" : "") + (isConfirmed ? " confirmed" : "") + (isUndone ? " undone" : "");
    }
}
