package io.althing.protocol.seata.transaction;

import io.althing.feature.transactions.service.TransactionAccess;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.feature.transactions.state.model.Branch;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.node.metrics.WaitingCallMetrics;
import io.althing.platform.ProtocolContext;
import io.althing.platform.waiting.WaitingCall;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.seata.core.model.BranchType;
import org.apache.seata.core.model.GlobalStatus;

/// Waits while the participants of a decided transaction commit or roll back, so that an
/// application sees the result when its call returns. Any thread.
final class SecondPhase {
    /// Applications do not wait longer for participants; the coordinator goes on.
    private static final long WAIT_MILLIS_MAX = 10_000;

    /// After one failure, the next call often succeeds soon.
    private static final int FAILURES_MAX = 2;

    private final ProtocolContext context;
    private final TransactionAccess access;
    private final WaitingCallMetrics metrics = new WaitingCallMetrics();

    /// @param isFinal whether nothing better will come soon
    private record Progress(GlobalStatus status, boolean isFinal) {}

    SecondPhase(ProtocolContext context, TransactionAccess access) {
        this.context = context;
        this.access = access;
        context.waitingCalls().register("seata_second_phase", metrics);
    }

    /// Fails with UNAVAILABLE if this member cannot read the transaction: the client must not take
    /// that for an outcome.
    CompletableFuture<GlobalStatus> await(String xid) {
        return access.readOwnState(reader -> progress(reader, xid))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(Status.UNAVAILABLE
                        .withDescription("the transaction cannot be read")
                        .withCause(failure)
                        .asRuntimeException()))
                .thenCompose(first -> first.isFinal()
                        ? CompletableFuture.completedFuture(first.status())
                        : follow(xid, first.status()));
    }

    /// @param known the status to respond with if there is no later one
    private CompletableFuture<GlobalStatus> follow(String xid, GlobalStatus known) {
        var result = new CompletableFuture<GlobalStatus>();
        WaitingCall<GlobalStatus> call = context.waitingCalls().of(observer(result, known), metrics, () -> {});
        call.setTimeout(
                WAIT_MILLIS_MAX,
                () -> access.readOwnState(reader -> progress(reader, xid))
                        .whenComplete((last, failure) -> call.onNext(failure == null ? last.status() : known)));
        var isQueued = new AtomicBoolean();
        Runnable check = () -> {
            // A transaction can have many branches, and changes with each.
            if (isQueued.compareAndSet(false, true)) {
                respondIfFinal(call, xid, isQueued);
            }
        };
        var hub = context.member().store().watches(TransactionsModule.NUMBER);
        call.follow(hub, TransactionReader.changesOf(xid), 0, _ -> check.run());
        // It may have changed before the watch began.
        check.run();
        return result;
    }

    /// @param isQueued false from the moment on when this reads
    private void respondIfFinal(WaitingCall<GlobalStatus> call, String xid, AtomicBoolean isQueued) {
        access.readOwnState(reader -> {
                    isQueued.set(false);
                    return progress(reader, xid);
                })
                .thenAccept(progress -> {
                    if (progress.isFinal()) {
                        call.onNext(progress.status());
                    }
                });
    }

    private static StreamObserver<GlobalStatus> observer(CompletableFuture<GlobalStatus> result, GlobalStatus known) {
        return new StreamObserver<>() {
            @Override
            public void onNext(GlobalStatus status) {
                result.complete(status);
            }

            /// The member stops.
            @Override
            public void onError(Throwable cause) {
                result.complete(known);
            }

            @Override
            public void onCompleted() {}
        };
    }

    private static Progress progress(TransactionReader reader, String xid) {
        var transaction = reader.find(xid);
        if (transaction == null) {
            return new Progress(GlobalStatus.Finished, true);
        }
        var branches = reader.branches(xid);
        if (transaction.state() == TransactionState.COMMITTING && isVisible(branches)) {
            return new Progress(GlobalStatus.Committed, true);
        }
        boolean isFailing = branches.stream().anyMatch(branch -> branch.failures() >= FAILURES_MAX);
        return new Progress(
                Statuses.of(transaction, branches), transaction.state().isOver() || isFailing);
    }

    /// In AT mode, only undo logs are left to delete.
    private static boolean isVisible(List<Branch> branches) {
        return branches.stream()
                .map(branch -> branch.spec().forward())
                .allMatch(call -> call == null
                        || call.target().startsWith(BranchTarget.SCHEME)
                                && BranchTarget.of(call).type() == BranchType.AT);
    }
}
