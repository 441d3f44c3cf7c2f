package io.althing.spring.transaction;

import io.althing.client.transaction.Call;
import io.althing.client.transaction.Reply;
import io.althing.client.transaction.TransactionKind;
import io.althing.client.transaction.Transactions;

/// A barrier that the cluster stores, for applications without a database. A duplicate call runs
/// the work again, because the first may have been interrupted, so the work must be idempotent. A
/// `cancel` can follow a `try` that was refused or failed, so it must check whether anything is
/// reserved.
///
/// From feature level 2 on, the cluster knows the work of a branch for 7 days longer than the
/// retention of transactions. In that time, a second run with the same id does not undo that work.
public record ClusterBarrier(Transactions transactions) implements Barrier {
    @Override
    public Reply run(Call call, Work work) throws Exception {
        // The barrier knows only that the step was called, so skip the compensation of a refused saga step here. Do
        // not skip a TCC cancel: older clients report `try` as failed after any exception, even if it reserved.
        boolean isRefusedStep = call.kind() == TransactionKind.SAGA
                && call.direction() == Call.Direction.BACKWARD
                && call.tried() == Call.Tried.FAILED;
        return switch (transactions.enter(call).await()) {
            case FIRST, REPEATED -> isRefusedStep ? Reply.done() : work.run();
            case NOTHING_TO_UNDO -> Reply.done();
            case TOO_LATE -> Reply.refused("the call is late: this branch was undone before");
        };
    }
}
