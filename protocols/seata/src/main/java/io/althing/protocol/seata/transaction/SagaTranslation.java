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
    /// The branch id that is sent in calls to the saga engine. These calls concern the whole saga,
    /// not one branch.
    public static final long BRANCH_ID = -1;

    /// The saga engine names its transactions with this prefix, followed by the name of the state
    /// machine.
    private static final String NAME_PREFIX = "$Saga_";

    /// The retry policy for calls to the saga engine. Seata's server calls every second. Here the
    /// delay grows, because each call runs steps of the saga.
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

    /// Returns the operation that records the status which the engine reports when it stops running
    /// a saga.
    ///
    /// @throws IllegalArgumentException if the engine never reports this status
    static TransactionOperation report(String xid, GlobalStatus status) {
        var state = switch (status) {
            case Committed -> TransactionState.COMMITTED;
            // Finished means that the saga failed before any step changed anything.
            case Rollbacked, Finished -> TransactionState.ROLLED_BACK;
            case CommitRetrying -> TransactionState.COMMITTING;
            case RollbackRetrying, TimeoutRollbackRetrying, UnKnown -> TransactionState.ROLLING_BACK;
            default -> throw new IllegalArgumentException("a saga cannot be reported as " + status);
        };
        return report(xid, state, status.name());
    }

    /// Returns the operation that reverses the direction of a saga, if the engine's response asks
    /// for that: it compensates although it was called to commit, or the other way round. Otherwise
    /// returns null.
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

    /// Returns the application data for a call to the engine, which is the name of a global status.
    /// The status tells the engine whether a rollback is caused by a timeout. Only then may the
    /// engine refuse to compensate, which it does for state machines whose `RecoverStrategy` is
    /// `Forward`.
    public static String applicationData(DueCall due) {
        if (due.direction() == DueCall.Direction.FORWARD) {
            return GlobalStatus.CommitRetrying.name();
        }
        return (due.tried() == TryState.UNKNOWN ? GlobalStatus.TimeoutRollbacking : GlobalStatus.RollbackRetrying)
                .name();
    }
}
