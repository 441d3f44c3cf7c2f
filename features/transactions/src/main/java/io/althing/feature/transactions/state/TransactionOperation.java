package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.Names;
import io.althing.feature.transactions.state.model.RetryPolicy;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.platform.encoding.Since;
import io.althing.platform.encoding.Validated;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One change of the transaction log. Every operation is idempotent, so it can be sent again after
/// an unknown outcome.
public sealed interface TransactionOperation extends Validated {
    /// Returns the id of the transaction that this changes.
    String transaction();

    /// Returns this operation for another transaction.
    default TransactionOperation about(String id) {
        return switch (this) {
            case Begin each ->
                new Begin(
                        id,
                        each.kind,
                        each.application,
                        each.timeoutMillis,
                        each.retry,
                        each.check,
                        each.branches,
                        each.isSubmitted);
            case AddBranch each -> new AddBranch(id, each.branch, each.isReported);
            case ReportTry each -> new ReportTry(id, each.branch, each.isDone, each.answer);
            case ReplaceInput each -> new ReplaceInput(id, each.branch, each.input);
            case Decide each -> new Decide(id, each.isCommit, each.reason);
            case ReportSaga each -> new ReportSaga(id, each.state, each.reason);
            case ReportCall each -> new ReportCall(id, each.branch, each.direction, each.attempt, each.outcome);
            case RetryNow each -> new RetryNow(id, each.branch);
            case Resolve each -> new Resolve(id, each.branch, each.reason, each.isUndo);
            case EnterBarrier each -> new EnterBarrier(id, each.branch, each.action, each.isUndo);
            case RunDue each -> each;
        };
    }

    @Override
    default void validate() {
        Names.check("transaction", transaction());
    }

    /// Begins a transaction. See [io.althing.feature.transactions.state.model.Transaction] for the
    /// other parameters. Until the transaction's retention ends, the same request of the same user
    /// has no effect and gets the first response, and any other request with this id is refused.
    ///
    /// @param timeoutMillis the timeout; 0 for none, in which case the transaction stays open until
    ///     it is decided
    /// @param check the call that asks the sender whether it has committed; only for transactional
    ///     messages
    /// @param branches the initial branches, at most [TransactionRequest#OPERATIONS_MAX]. More can
    ///     be added later
    /// @param isSubmitted whether these are all branches and the commit is decided at once. This is
    ///     for a saga, or for a message whose sender has committed
    record Begin(
            String transaction,
            TransactionKind kind,
            String application,
            long timeoutMillis,
            RetryPolicy retry,
            @Nullable BranchCall check,
            List<BranchSpec> branches,
            boolean isSubmitted)
            implements TransactionOperation {
        /// The longest timeout of a transaction, which is ten years.
        @Limit(of = "timeout of a transaction", per = Limit.Per.REQUEST, unit = Limit.Unit.MILLISECONDS)
        public static final long TIMEOUT_MILLIS_MAX = 315_360_000_000L;

        public Begin {
            branches = List.copyOf(branches);
        }

        List<BranchSpec> distinctBranches() {
            return branches.stream().distinct().toList();
        }

        Begin with(List<BranchSpec> others) {
            return new Begin(transaction, kind, application, timeoutMillis, retry, check, others, isSubmitted);
        }

        @Override
        public void validate() {
            Names.check("transaction", transaction);
            Names.check("application", application);
            if (application.indexOf('/') >= 0) {
                throw new IllegalArgumentException("the name of the application \"" + application
                        + "\" must not have a slash: permissions are for transaction/APPLICATION/ID");
            }
            if (timeoutMillis < 0 || timeoutMillis > TIMEOUT_MILLIS_MAX) {
                throw new IllegalArgumentException("the time-out of a transaction must be 0 to " + TIMEOUT_MILLIS_MAX
                        + " ms, not " + timeoutMillis);
            }
            if (check != null && kind != TransactionKind.MESSAGE) {
                throw new IllegalArgumentException(
                        "only a transaction of the kind MESSAGE can have a check call, not one of the kind " + kind);
            }
            if (kind == TransactionKind.SEATA_SAGA && branches.size() != 1) {
                throw new IllegalArgumentException("a saga of Seata has one branch, not " + branches.size());
            }
        }
    }

    /// Adds a branch to an active transaction. An application does this before it calls the
    /// participant, so that the participant learns the decision whatever happens.
    ///
    /// @param isReported whether a [ReportTry] will follow. A TCC or XA transaction then cannot be
    ///     committed without that report, because the program that decides may not know this
    ///     branch, and the program that added it may have failed
    record AddBranch(String transaction, BranchSpec branch, boolean isReported) implements TransactionOperation {
        /// Adds a branch whose first phase counts as done unless a failure is reported, as in Seata.
        public AddBranch(String transaction, BranchSpec branch) {
            this(transaction, branch, false);
        }
    }

    /// Records the outcome of a branch's `try`. Has no effect once the transaction is decided. A
    /// branch whose `try` has failed gets no forward call.
    record ReportTry(String transaction, String branch, boolean isDone, String answer) implements TransactionOperation {
        @Override
        public void validate() {
            Names.check("transaction", transaction);
            Names.checkRemark(answer);
        }
    }

    /// Replaces the input of a branch, with data that its first phase has produced. Has no effect
    /// once the transaction is decided, because a call may already have used the old input.
    record ReplaceInput(String transaction, String branch, Bytes input) implements TransactionOperation {
        @Override
        public void validate() {
            Names.check("transaction", transaction);
            BranchSpec.checkInput(branch, input);
        }
    }

    /// Decides to commit or to roll back. Refused if the opposite was already decided, except that
    /// a saga can be rolled back until all its steps are done.
    record Decide(String transaction, boolean isCommit, String reason) implements TransactionOperation {
        @Override
        public void validate() {
            Names.check("transaction", transaction);
            Names.checkRemark(reason);
        }
    }

    /// Records the state that the engine of a [TransactionKind#SEATA_SAGA] reports.
    ///
    /// @param state a final state, or else `COMMITTING` or `ROLLING_BACK` for the direction in
    ///     which the coordinator is to call the engine
    record ReportSaga(String transaction, TransactionState state, String reason) implements TransactionOperation {
        @Override
        public void validate() {
            Names.check("transaction", transaction);
            Names.checkRemark(reason);
            if (state == TransactionState.ACTIVE) {
                throw new IllegalArgumentException("a saga cannot become active again");
            }
        }
    }

    /// Records the outcome of a call. Only members may send it. It is never refused, but has no
    /// effect if the state has changed since the call or the transaction does not exist.
    record ReportCall(String transaction, String branch, DueCall.Direction direction, int attempt, CallOutcome outcome)
            implements TransactionOperation {}

    /// Runs the work that is due: rolls back transactions that are past their deadline, continues
    /// transactions that have too many branches for one log entry, and deletes transactions that
    /// ended at least `keepMillis` ago. One operation does a bounded amount; see
    /// [TransactionReader#runDueMillis]. Only members may send it.
    ///
    /// @param overMax how many finished transactions keep their details; 0 for
    ///     [TransactionsModule#OVER_MAX]
    record RunDue(long keepMillis, @Since(2) int overMax) implements TransactionOperation {
        public RunDue(long keepMillis) {
            this(keepMillis, 0);
        }

        @Override
        public void validate() {}

        @Override
        public String transaction() {
            return "";
        }
    }

    /// Makes the next call of a branch due now, instead of after its retry delay. If the branch
    /// name is empty, does so for up to 100 branches and for the check call of a transactional
    /// message.
    record RetryNow(String transaction, String branch) implements TransactionOperation {}

    /// Marks a branch as finished, because an operator has done its work by hand.
    ///
    /// @param isUndo whether the operator has undone the work, rather than done it; null for the
    ///     call that is pending. A saga can begin to roll back at any moment, and the work of a step
    ///     must then not count as its compensation
    record Resolve(
            String transaction,
            String branch,
            String reason,
            @Since(3) @Nullable Boolean isUndo) implements TransactionOperation {
        public Resolve(String transaction, String branch, String reason) {
            this(transaction, branch, reason, null);
        }

        @Override
        public void validate() {
            Names.check("transaction", transaction);
            Names.checkRemark(reason);
        }
    }

    /// Asks whether a participant should execute an action now, and records the action if so. This
    /// is the barrier against repeated and late calls for participants that have no database of
    /// their own. If the participant should not act, the operation is refused with `ALREADY_DONE`,
    /// `NOTHING_TO_UNDO`, `NOT_TRIED` or `TOO_LATE`.
    ///
    /// @param action the name of the action, such as `try`, `confirm` or `cancel`; 1 to 128
    ///     characters
    /// @param isUndo whether this action undoes the other actions of the branch
    record EnterBarrier(String transaction, String branch, String action, boolean isUndo)
            implements TransactionOperation {
        @Override
        public void validate() {
            Names.check("transaction", transaction);
            Names.check("action", action);
        }
    }
}
