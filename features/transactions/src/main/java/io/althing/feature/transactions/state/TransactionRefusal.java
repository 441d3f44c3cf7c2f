package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.model.ScopedIds;
import io.althing.platform.state.Refusal;
import io.althing.platform.state.Refusal.Kind;
import io.althing.platform.state.RefusalException;

/// Why a [TransactionRequest] is refused. Clients see the names of the constants.
public enum TransactionRefusal implements Refusal.Reason {
    NO_SUCH_TRANSACTION(Kind.NOT_FOUND, "there is no transaction NAME: it was not begun, or ended long ago"),
    NO_SUCH_BRANCH(
            Kind.NOT_FOUND, "the transaction has no branch NAME, or has ended and only its outcome is still stored"),
    EXISTS(Kind.ALREADY_EXISTS, "NAME exists with other content: choose another name, or send the same content again"),
    DECIDED("the transaction NAME was already decided, perhaps because it timed out:" + " read its state"),
    OVER("NAME is over: there is nothing left to do"),
    NOT_DUE("NAME has no call to make yet: the transaction is not decided, or other branches come first"),
    UNDO_PENDING("the transaction is rolling back, so the work of branch NAME must now be undone: wait for its"
            + " participant, or undo the work by hand and use `ctl tx resolve --work undone`"),
    NOT_ROLLING_BACK("the transaction is committing, so the work of branch NAME must be done, not undone: wait for"
            + " its participant, or do the work by hand and use `ctl tx resolve --work done`"),
    WRONG_ORDER(
            Kind.INVALID_ARGUMENT,
            "`after` names NAME, but no earlier step has that name: correct it, or add that step first"),
    WRONG_KIND(Kind.INVALID_ARGUMENT, "a transaction of this kind cannot have NAME"),
    LOCKED("another transaction has locked the row NAME"),
    /// The row is locked by a transaction that is rolling back, so there is no point in waiting for
    /// the lock.
    LOCKED_BY_ROLLBACK("a transaction that is being rolled back has locked the row NAME"),
    /// The transaction has too many branches, the request has too many operations, or more than
    /// [BranchSpec#LINKS_MAX] steps directly follow one step.
    TOO_MANY(
            Kind.RESOURCE_EXHAUSTED,
            "a transaction can have " + TransactionsModule.BRANCHES_MAX + " branches, one of the kind AT "
                    + TransactionsModule.AT_BRANCHES_MAX + ", and a request "
                    + TransactionRequest.OPERATIONS_MAX + " operations"),
    TRY_UNKNOWN("the transaction cannot be committed, because it is unknown whether branch NAME has reserved or"
            + " prepared: the program that added it has not reported that (ReportTry), and may have failed."
            + " Roll back, and begin a new transaction"),

    // The following refusals tell a participant not to execute a call, because the call is repeated, late or
    // unnecessary: see TransactionOperation.EnterBarrier.
    ALREADY_DONE("NAME was done before: do not repeat it, and send the same response as the first time"),
    NOTHING_TO_UNDO("NAME was never done: there is nothing to undo"),
    TOO_LATE("NAME was undone before: do not do it now"),
    NOT_TRIED("branch NAME has no successful try in the barrier, so there is nothing to confirm: do its work by"
            + " hand, then use `ctl tx resolve`");

    private final Kind kind;
    private final String message;

    TransactionRefusal(String message) {
        this(Kind.FAILED_PRECONDITION, message);
    }

    TransactionRefusal(Kind kind, String message) {
        this.kind = kind;
        this.message = message;
    }

    @Override
    public Kind kind() {
        return kind;
    }

    /// Returns the exception for this refusal.
    ///
    /// @param name the name of the transaction, branch or lock that caused it, which is inserted
    ///     into the message
    public RefusalException of(String name) {
        return because(message.replace("NAME", ScopedIds.shown(name)));
    }
}
