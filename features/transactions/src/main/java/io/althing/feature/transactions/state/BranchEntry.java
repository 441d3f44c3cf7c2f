package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.BranchState;
import io.althing.feature.transactions.state.model.TryState;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;

/// What has happened to a branch, while it is changed. What the application gave is apart, in a
/// [BranchSpec] that is written once.
final class BranchEntry {
    /// Ordinals are on disk: constants are only ever added at the end.
    enum Stage {
        /// No call yet.
        IDLE,
        /// The forward call is due.
        FORWARD,
        /// No forward call is left.
        FORWARD_OVER,
        /// The backward call is due.
        BACKWARD,
        /// No backward call is left.
        BACKWARD_OVER,
        /// No call yet, and the outcome of `try` has to be reported before a commit.
        TRYING
    }

    final int number;
    final String name;

    /// Who is called; empty if there is no call.
    final String forwardTo;

    final String backwardTo;

    /// Branches that are called before this one, and undone after it.
    final List<Integer> before;

    /// Branches that are called after this one, and undone before it.
    final List<Integer> after;

    Stage stage = Stage.IDLE;
    BranchState state = BranchState.PENDING;
    TryState tried = TryState.UNKNOWN;
    int failures;

    /// When the next call is due; 0 if there is none.
    long dueMillis;

    String answer = "";

    /// The index keys that exist.
    List<Bytes> savedKeys = List.of();

    BranchEntry(
            int number, String name, String forwardTo, String backwardTo, List<Integer> before, List<Integer> after) {
        this.number = number;
        this.name = name;
        this.forwardTo = forwardTo;
        this.backwardTo = backwardTo;
        this.before = before;
        this.after = after;
    }

    static BranchEntry of(int number, BranchSpec spec, List<Integer> before) {
        var forward = spec.forward();
        var backward = spec.backward();
        return new BranchEntry(
                number,
                spec.name(),
                forward == null ? "" : forward.participant(),
                backward == null ? "" : backward.participant(),
                before,
                new ArrayList<>());
    }

    boolean isBackward() {
        return stage == Stage.BACKWARD || stage == Stage.BACKWARD_OVER;
    }

    boolean isStuck(TransactionEntry transaction) {
        return dueMillis != 0 && failures >= transaction.stored().retry().stuckAfter();
    }

    /// The keys that lead to this branch.
    List<Bytes> indexKeys(TransactionEntry transaction) {
        if (dueMillis == 0) {
            return List.of();
        }
        String participant = stage == Stage.BACKWARD ? backwardTo : forwardTo;
        var due = TransactionKeys.call(participant, dueMillis, transaction.id(), name);
        return isStuck(transaction) ? List.of(due, TransactionKeys.stuck(transaction.id(), name)) : List.of(due);
    }
}
