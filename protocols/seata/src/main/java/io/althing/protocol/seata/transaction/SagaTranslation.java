package io.althing.protocol.seata.transaction;

import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.Names;
import io.althing.feature.transactions.state.model.RetryPolicy;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.feature.transactions.state.model.TryState;
import io.althing.store.data.Bytes;
import java.util.List;
import org.apache.seata.core.model.BranchStatus;
import org.apache.seata.core.model.BranchType;
import org.apache.seata.core.model.GlobalStatus;
import org.jspecify.annotations.Nullable;

/// Translates between Seata's saga engine and the transaction log. The engine keeps the steps in the
/// application's database, and any instance of the application can continue or compensate them.
public final class SagaTranslation {
    /// The id in calls to the engine, which are for the whole saga.
    public static final long BRANCH_ID = -1;

    /// The engine names a transaction with this and the name of its state machine.
    private static final String NAME_PREFIX = "$Saga_";

    /// Seata's server calls every second. Each call runs steps, so later ones wait longer.
    private static final RetryPolicy RETRY = new RetryPolicy(1_000, 10_000, 10, 0);

    private SagaTranslation() {}

    static boolean isSaga(String transactionName) {
        return transactionName.startsWith(NAME_PREFIX);
    }

    static TransactionOperation begin(Client client, String xid, String transactionName, long timeoutMillis) {
        String engine = client.application() + "#" + client.group();
        var call = new BranchTarget(BranchType.SAGA, engine, client.application(), client.address()).call();
        String machine = Names.cut(transactionName.substring(NAME_PREFIX.length()), Names.LENGTH_MAX);
        var branch = new BranchSpec(machine, List.of(), call, call, Bytes.EMPTY, List.of());
        return new TransactionOperation.Begin(
                xid,
                TransactionKind.SEATA_SAGA,
                client.application(),
                timeoutMillis,
                RETRY,
                null,
                List.of(branch),
                false);
    }

    /// For the status that the engine reports when it stops to run a saga.
    ///
    /// @throws IllegalArgumentException if the engine never reports this status
    static TransactionOperation report(String xid, GlobalStatus status) {
        var state = switch (status) {
            case Committed -> TransactionState.COMMITTED;
            // Finished: it has failed before any step changed something.
            case Rollbacked, Finished -> TransactionState.ROLLED_BACK;
            case CommitRetrying -> TransactionState.COMMITTING;
            case RollbackRetrying, TimeoutRollbackRetrying, UnKnown -> TransactionState.ROLLING_BACK;
            default -> throw new IllegalArgumentException("a saga cannot be reported as " + status);
        };
        return report(xid, state, status.name());
    }

    /// For a response of the engine that goes in the other direction than its call; otherwise null.
    public static @Nullable TransactionOperation turn(DueCall due, BranchStatus status) {
        if (due.direction() == DueCall.Direction.BACKWARD) {
            return status == BranchStatus.PhaseTwo_CommitFailed_Retryable
                    ? report(due.transaction(), TransactionState.COMMITTING, status.name())
                    : null;
        }
        return switch (status) {
            case PhaseTwo_Rollbacked, PhaseOne_Failed ->
                report(due.transaction(), TransactionState.ROLLED_BACK, status.name());
            case PhaseTwo_RollbackFailed_Retryable ->
                report(due.transaction(), TransactionState.ROLLING_BACK, status.name());
            default -> null;
        };
    }

    private static TransactionOperation report(String xid, TransactionState state, String status) {
        String reason = state == TransactionState.COMMITTED ? "" : "the saga engine has reported " + status;
        return new TransactionOperation.ReportSaga(xid, state, reason);
    }

    /// Returns the application data of a call. Only after a timeout may the engine refuse to
    /// compensate, which it does for state machines with the `RecoverStrategy` `Forward`.
    public static String applicationData(DueCall due) {
        if (due.direction() == DueCall.Direction.FORWARD) {
            return GlobalStatus.CommitRetrying.name();
        }
        return (due.tried() == TryState.UNKNOWN ? GlobalStatus.TimeoutRollbacking : GlobalStatus.RollbackRetrying)
                .name();
    }
}
