package io.althing.client.transaction;

import io.althing.client.error.AlthingException;
import io.althing.client.error.RefusedException;
import io.althing.client.error.UnavailableException;
import io.althing.client.error.UnknownOutcomeException;
import io.althing.client.rpc.Answer;
import java.util.ArrayList;
import java.util.List;

/// The calls of `try` for one branch, and what the cluster is told about them. At a commit it
/// confirms the branch unless the last report that it has stored is a refusal. Any thread: the lock
/// guards the fields, and keeps the reports in order.
final class BranchTries {
    private final Transactions transactions;
    private final String id;
    private final String branch;
    private final List<Answer<Long>> reports = new ArrayList<>();
    private boolean isDone;

    /// Calls that are under way, or have ended without a clear reply: each may still reserve.
    private int unknown;

    BranchTries(Transactions transactions, String id, String branch) {
        this.transactions = transactions;
        this.id = id;
        this.branch = branch;
    }

    synchronized void begin() {
        unknown++;
    }

    /// A reservation stays, whatever later calls reply.
    synchronized void succeeded() {
        isDone = true;
        reports.add(transactions.reportTry(id, branch, true, ""));
    }

    synchronized void refused(String reason) {
        unknown--;
        if (!isDone && unknown == 0) {
            Answer<Long> report = transactions.reportTry(id, branch, false, reason);
            reports.add(report);
            try {
                // The report of a later success must not overtake it.
                report.awaitUninterruptibly();
            } catch (AlthingException e) {
                // The caller gets the refusal now, and this failure if it commits.
            }
        }
    }

    /// Returns when a commit would confirm this branch if and only if it has reserved. Also waits
    /// for the report of a first success: an earlier run of the program may have stored a refusal.
    ///
    /// @throws AlthingException if the transaction must not be committed
    synchronized void awaitStored() {
        if (!isDone && unknown > 0) {
            throw new RefusedException(
                    "transaction '" + id + "' cannot be committed, because it is unknown whether participant '" + branch
                            + "' has reserved: roll back, and begin a new transaction. Repeat the attempt only if"
                            + " the participant adds no branches of its own, or the same ones each time",
                    null);
        }
        try {
            reports.forEach(Answer::await);
        } catch (UnknownOutcomeException e) {
            throw new UnavailableException(
                    "transaction '" + id + "' cannot be committed, because the cluster may not have stored the reply"
                            + " of participant '" + branch + "': roll back",
                    e);
        }
    }
}
