package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.BranchState;
import io.althing.feature.transactions.state.model.BranchTimes;
import io.althing.feature.transactions.state.model.TryState;
import java.util.ArrayList;
import java.util.List;

/// What has happened to a branch, while it is changed. What the application gave is apart, in a
/// [BranchSpec] that is written once.
final class BranchEntry {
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

    Stage stage;
    BranchState state;
    TryState tried;
    int failures;

    /// When the next call is due; 0 if there is none.
    long dueMillis;

    String answer;

    BranchTimes times;

    /// Whether the transaction counts this branch as stuck.
    private boolean isStuck;

    BranchEntry(int number, StoredBranch row) {
        this.number = number;
        this.name = row.name();
        this.forwardTo = row.forwardTo();
        this.backwardTo = row.backwardTo();
        this.before = row.before();
        this.after = new ArrayList<>(row.after());
        this.stage = row.stage();
        this.state = row.state();
        this.tried = row.tried();
        this.failures = row.failures();
        this.dueMillis = row.dueMillis();
        this.isStuck = row.isStuck();
        this.answer = row.answer();
        this.times = row.times();
    }

    static BranchEntry of(int number, BranchSpec spec, List<Integer> before, Stage stage, BranchTimes times) {
        var forward = spec.forward();
        var backward = spec.backward();
        return new BranchEntry(
                number,
                new StoredBranch(
                        spec.name(),
                        forward == null ? "" : forward.participant(),
                        backward == null ? "" : backward.participant(),
                        before,
                        List.of(),
                        stage,
                        BranchState.PENDING,
                        TryState.UNKNOWN,
                        0,
                        0,
                        false,
                        "",
                        times));
    }

    boolean isBackward() {
        return stage == Stage.BACKWARD || stage == Stage.BACKWARD_OVER;
    }

    boolean isStuck(TransactionEntry transaction) {
        return dueMillis != 0 && failures >= transaction.stored().retry().stuckAfter();
    }

    /// Counts this branch in its transaction if it is stuck now, and returns what is to be stored.
    StoredBranch row(TransactionEntry transaction, long nowMillis) {
        boolean isDue = dueMillis != 0;
        times = times.at(
                nowMillis,
                stage == Stage.IDLE && tried != TryState.UNKNOWN,
                isDue && stage == Stage.FORWARD,
                isDue && stage == Stage.BACKWARD);
        transaction.stuck += Boolean.compare(isStuck(transaction), isStuck);
        isStuck = isStuck(transaction);
        return new StoredBranch(
                name,
                forwardTo,
                backwardTo,
                before,
                List.copyOf(after),
                stage,
                state,
                tried,
                failures,
                dueMillis,
                isStuck,
                answer,
                times);
    }
}
