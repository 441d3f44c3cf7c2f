package io.althing.protocol.seata.transaction;

import io.althing.feature.transactions.service.TransactionAccess;
import io.althing.platform.ProtocolContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.apache.seata.core.protocol.AbstractMessage;
import org.apache.seata.core.protocol.AbstractResultMessage;
import org.apache.seata.core.protocol.transaction.AbstractGlobalEndRequest;
import org.apache.seata.core.protocol.transaction.BranchRegisterRequest;
import org.apache.seata.core.protocol.transaction.BranchReportRequest;
import org.apache.seata.core.protocol.transaction.GlobalBeginRequest;
import org.apache.seata.core.protocol.transaction.GlobalCommitRequest;
import org.apache.seata.core.protocol.transaction.GlobalLockQueryRequest;
import org.apache.seata.core.protocol.transaction.GlobalReportRequest;
import org.apache.seata.core.protocol.transaction.GlobalRollbackRequest;
import org.apache.seata.core.protocol.transaction.GlobalStatusRequest;

/// Dispatches each transaction request of a client to its handler, and counts errors. Thread-safe.
public final class Requests {
    private final GlobalRequests global;
    private final BranchRequests branches;
    private final LongAdder errors = new LongAdder();

    public Requests(ProtocolContext context) {
        var log = new ClientTransactions(new TransactionAccess(context), new Retries(context.watchExecutor()));
        this.global = new GlobalRequests(context, log);
        this.branches = new BranchRequests(context, log);
    }

    /// Handles one request.
    ///
    /// @return the response. If the future fails, the client must not get any response
    /// @throws IllegalArgumentException if the request is not valid
    public CompletableFuture<? extends AbstractResultMessage> respond(Client client, AbstractMessage request) {
        return dispatch(client, request).whenComplete((response, failure) -> {
            if (failure != null || Failures.isOfCluster(response)) {
                errors.increment();
            }
        });
    }

    /// Returns how many requests could not be served.
    public long errors() {
        return errors.sum();
    }

    private CompletableFuture<? extends AbstractResultMessage> dispatch(Client client, AbstractMessage request) {
        // Seata's decoder turns an empty string into null.
        if (request instanceof AbstractGlobalEndRequest end && end.getXid() == null) {
            end.setXid("");
        }
        return switch (request) {
            case GlobalBeginRequest begin -> global.begin(client, begin);
            case GlobalCommitRequest commit -> global.commit(client, commit);
            case GlobalRollbackRequest rollback -> global.rollback(client, rollback);
            case GlobalStatusRequest status -> global.status(client, status);
            case GlobalReportRequest report -> global.report(client, report);
            case GlobalLockQueryRequest query -> branches.queryLocks(client, query);
            case BranchRegisterRequest register -> branches.register(client, register);
            case BranchReportRequest report -> branches.report(client, report);
            default ->
                throw new IllegalArgumentException(
                        "unexpected " + request.getClass().getSimpleName());
        };
    }
}
