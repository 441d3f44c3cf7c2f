package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.Names;
import io.althing.feature.transactions.state.model.RetryPolicy;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.platform.encoding.Validated;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One change of the transaction log. Each can be sent again after an unknown outcome: it has no
/// second effect.
public sealed interface TransactionOperation extends Validated {
    /// Returns the id of the transaction that this changes.
    String transaction();

    @Override
    default void validate() {
        Names.check("transaction", transaction());
    }

    /// Begins a transaction. The parameters are those of
    /// [io.althing.feature.transactions.state.model.Transaction].
    ///
    /// @param timeoutMillis 0 for none; then the transaction is open until it is decided
    /// @param check only for messages
    /// @param branches at most [TransactionRequest#OPERATIONS_MAX]; add more later
    /// @param isSubmitted whether all branches are given and it is decided to commit them: a saga, or
    ///     a message whose sender has committed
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
        /// Ten years.
        @Limit(of = "timeout of a transaction", unit = Limit.Unit.MILLISECONDS)
        public static final long TIMEOUT_MILLIS_MAX = 315_360_000_000L;

        public Begin {
            branches = List.copyOf(branches);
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
                throw new IllegalArgumentException("only the sender of a message can be asked, not that of a " + kind);
            }
            if (kind == TransactionKind.SEATA_SAGA && branches.size() != 1) {
                throw new IllegalArgumentException("a saga of Seata has one branch, not " + branches.size());
            }
        }
    }

    /// Adds a branch to an active transaction. An application does this before it calls the
    /// participant, so that the participant is told the decision in any case.
    ///
    /// @param isReported whether a [ReportTry] follows. TCC and XA cannot be committed without it: the
    ///     program that decides may not know of this branch, and the one that added it may have failed
    record AddBranch(String transaction, BranchSpec branch, boolean isReported) implements TransactionOperation {
        /// Adds a branch whose first phase counts as done unless a failure is reported, as in Seata.
        public AddBranch(String transaction, BranchSpec branch) {
            this(transaction, branch, false);
        }
    }

    /// Notes what came of `try`. Without effect once the transaction is decided. A branch whose `try`
    /// has failed gets no forward call.
    record ReportTry(String transaction, String branch, boolean isDone, String answer) implements TransactionOperation {
        @Override
        public void validate() {
            Names.check("transaction", transaction);
            Names.checkRemark(answer);
        }
    }

    /// Replaces the input of a branch with what its first phase has found out. Without effect once the
    /// transaction is decided: a call may have been made with the old one.
    record ReplaceInput(String transaction, String branch, Bytes input) implements TransactionOperation {
        @Override
        public void validate() {
            Names.check("transaction", transaction);
            BranchSpec.checkInput(branch, input);
        }
    }

    /// Decides. Refused if the opposite was decided. A saga can be rolled back until all its steps are
    /// done.
    record Decide(String transaction, boolean isCommit, String reason) implements TransactionOperation {
        @Override
        public void validate() {
            Names.check("transaction", transaction);
            Names.checkRemark(reason);
        }
    }

    /// Notes what the engine of a [TransactionKind#SEATA_SAGA] says of it.
    ///
    /// @param state one that is over; otherwise the direction in which the engine is to be called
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

    /// Notes what came of a call. Only for members. Without effect if the state has changed since, or
    /// the transaction does not exist; never refused.
    record ReportCall(String transaction, String branch, DueCall.Direction direction, int attempt, CallOutcome outcome)
            implements TransactionOperation {}

    /// Rolls back what is past its deadline, continues with transactions that have too many branches
    /// for one log entry, and deletes what ended at least `keepMillis` ago. Does a bounded amount of
    /// work: see [TransactionReader#runDueMillis]. Only for members.
    record RunDue(long keepMillis) implements TransactionOperation {
        @Override
        public void validate() {}

        @Override
        public String transaction() {
            return "";
        }
    }

    /// Makes the next call of a branch due now. If the name is empty, those of all branches, at most
    /// 100 at once, and the question to the sender of a message.
    record RetryNow(String transaction, String branch) implements TransactionOperation {}

    /// Takes a branch as finished, because an operator has done its work by hand.
    record Resolve(String transaction, String branch, String reason) implements TransactionOperation {
        @Override
        public void validate() {
            Names.check("transaction", transaction);
            Names.checkRemark(reason);
        }
    }

    /// Asks, for a participant without a database of its own, whether it should do this now. Refused
    /// with ALREADY_DONE, NOTHING_TO_UNDO, NOT_TRIED or TOO_LATE if not.
    ///
    /// @param action such as `try`, `confirm` or `cancel`; 1 to 128 characters
    /// @param isUndo whether it undoes the others of this branch
    record EnterBarrier(String transaction, String branch, String action, boolean isUndo)
            implements TransactionOperation {
        @Override
        public void validate() {
            Names.check("transaction", transaction);
            Names.check("action", action);
        }
    }
}
