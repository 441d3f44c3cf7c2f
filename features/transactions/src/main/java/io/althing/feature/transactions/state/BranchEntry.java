package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.BranchState;
import io.althing.feature.transactions.state.model.BranchTimes;
import io.althing.feature.transactions.state.model.TryState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A mutable working copy of the progress of a branch.
final class BranchEntry {
    enum Stage {
        /// No call has become due yet.
        IDLE,
        /// The forward call is due.
        FORWARD,
        /// The forward call is finished, or was not needed.
        FORWARD_OVER,
        /// The backward call is due.
        BACKWARD,
        /// The backward call is finished, or was not needed.
        BACKWARD_OVER,
        /// No call has become due yet, and the outcome of `try` must be reported before the
        /// transaction can commit.
        TRYING
    }

    final int number;
    final String name;

    /// The participants of the forward and the backward call; empty if the branch has no such call.
    final String forwardTo;

    final String backwardTo;

    /// The numbers of the branches that are called before this branch, and undone after it.
    final List<Integer> before;

    /// The numbers of the branches that are called after this branch, and undone before it.
    final List<Integer> after;

    Stage stage;
    BranchState state;
    TryState tried;
    int failures;

    /// When the next call is due; 0 if there is none.
    long dueMillis;

    String answer;

    BranchTimes times;

    /// The definition that the application supplied; null if it is in [TransactionTables#SPECS].
    @Nullable
    BranchSpec spec;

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
        this.spec = row.spec();
    }

    static BranchEntry of(
            String team, int number, BranchSpec spec, List<Integer> before, Stage stage, BranchTimes times) {
        var forward = spec.forward();
        var backward = spec.backward();
        return new BranchEntry(
                number,
                new StoredBranch(
                        spec.name(),
                        forward == null ? "" : forward.queue(team),
                        backward == null ? "" : backward.queue(team),
                        before,
                        List.of(),
                        stage,
                        BranchState.PENDING,
                        TryState.UNKNOWN,
                        0,
                        0,
                        false,
                        "",
                        times,
                        null));
    }

    boolean isBackward() {
        return stage == Stage.BACKWARD || stage == Stage.BACKWARD_OVER;
    }

    boolean isStuck(TransactionEntry transaction) {
        return dueMillis != 0 && failures >= transaction.stored().retry().stuckAfter();
    }

    /// Returns the row to store. Also updates the branch's timestamps, and the transaction's count
    /// of stuck branches.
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
                times,
                spec);
    }
}
