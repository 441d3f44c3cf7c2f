package io.althing.feature.transactions.service;

import io.althing.feature.transactions.state.TransactionRequest;
import io.althing.feature.transactions.state.TransactionResponse;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.platform.grpc.GrpcErrors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/// Errors of transactions: a status, a text with the next step, and a reason for programs, which
/// [GrpcErrors#reason] returns: the name of a [TransactionResponse.Reason].
final class TransactionErrors {
    private TransactionErrors() {}

    static StatusRuntimeException of(TransactionResponse.Refused refused) {
        String name = refused.name();
        Status status = switch (refused.reason()) {
            case NO_SUCH_TRANSACTION ->
                Status.NOT_FOUND.withDescription(
                        "there is no transaction " + name + ": it was not begun, or ended long ago");
            case NO_SUCH_BRANCH -> Status.NOT_FOUND.withDescription("the transaction has no branch " + name);
            case EXISTS ->
                Status.ALREADY_EXISTS.withDescription(
                        name + " exists with other content: choose another name, or send the same content again");
            case DECIDED ->
                Status.FAILED_PRECONDITION.withDescription("the transaction " + name
                        + " was already decided, perhaps because its time was up: read its state");
            case OVER -> Status.FAILED_PRECONDITION.withDescription(name + " is over: there is nothing left to do");
            case NOT_DUE ->
                Status.FAILED_PRECONDITION.withDescription(name
                        + " has no call to make yet: the transaction is not decided, or other branches come first");
            case WRONG_ORDER ->
                Status.INVALID_ARGUMENT.withDescription("`after` names " + name
                        + ", but no earlier step has that name: correct it, or add that step first");
            case LOCKED -> Status.FAILED_PRECONDITION.withDescription("another transaction has locked the row " + name);
            case LOCKED_BY_ROLLBACK ->
                Status.FAILED_PRECONDITION.withDescription(
                        "a transaction that is being rolled back has locked the row " + name);
            case ALREADY_DONE -> Status.FAILED_PRECONDITION.withDescription(name + " was done before: respond as then");
            case NOTHING_TO_UNDO ->
                Status.FAILED_PRECONDITION.withDescription(name + " was never done: there is nothing to undo");
            case TOO_LATE -> Status.FAILED_PRECONDITION.withDescription(name + " was undone before: do not do it now");
            case TRY_UNKNOWN ->
                Status.FAILED_PRECONDITION.withDescription("the transaction cannot be committed, because it is unknown"
                        + " whether branch " + name + " has reserved or prepared: the program that added it has not"
                        + " reported that (ReportTry), and may have failed. Roll back, and begin a new transaction");
            case NOT_TRIED ->
                Status.FAILED_PRECONDITION.withDescription("branch " + name + " has no successful try in the barrier,"
                        + " so there is nothing to confirm: do its work by hand, then use `ctl tx resolve`");
            case WRONG_KIND ->
                Status.INVALID_ARGUMENT.withDescription("a transaction of this kind cannot have " + name);
            case TOO_MANY ->
                Status.RESOURCE_EXHAUSTED.withDescription("a transaction can have " + TransactionsModule.BRANCHES_MAX
                        + " branches, and a request " + TransactionRequest.OPERATIONS_MAX + " operations");
        };
        return GrpcErrors.withReason(status, refused.reason().name());
    }
}
