package io.althing.spring.transaction;

import io.althing.client.transaction.Call;
import io.althing.client.transaction.Reply;
import io.althing.client.transaction.TransactionKind;
import io.althing.client.transaction.Transactions;

/// For applications without a database. A call that was interrupted is done again, so the work must
/// be harmless when it is repeated. A `cancel` can follow a `try` that was refused or has failed,
/// so it must find out whether something is reserved.
public record ClusterBarrier(Transactions transactions) implements Barrier {
    @Override
    public Reply run(Call call, Work work) throws Exception {
        // The cluster knows that the step has come, but not whether it has changed something. Older clients
        // report `try` as failed after each exception, also if the reservation was made.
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
