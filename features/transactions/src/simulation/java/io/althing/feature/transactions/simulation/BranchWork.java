package io.althing.feature.transactions.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// What a participant has in its own database about one branch.
final class BranchWork {
    final String name;

    /// The steps of a saga that must be done before.
    final List<BranchWork> before;

    final List<BranchWork> after = new ArrayList<>();

    /// The rows that it changes, with who changed them before.
    final SortedMap<String, String> rows = new TreeMap<>();

    /// The step of a saga, `try` of TCC, the change of rows, or the delivery of a message has had its
    /// effect.
    boolean isDone;

    boolean isConfirmed;

    /// Whether the application knows that the transaction has this branch.
    boolean isAdded;

    /// The effect was undone; or there was none, and a late one is refused.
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
