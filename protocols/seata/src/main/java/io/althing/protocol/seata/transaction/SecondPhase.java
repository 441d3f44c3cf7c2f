package io.althing.protocol.seata.transaction;

import io.althing.feature.transactions.service.TransactionAccess;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.node.metrics.WaitingCallMetrics;
import io.althing.platform.ProtocolContext;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.waiting.WaitingCall;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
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
        return access.read(ControllerContext.MEMBER, Consistency.SERIALIZABLE, reader -> progress(reader, xid))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        new RequestException(ErrorKind.UNAVAILABLE, "the transaction cannot be read")))
                .thenCompose(first -> first.isFinal()
                        ? CompletableFuture.completedFuture(first.status())
                        : follow(xid, first.status()));
    }

    /// @param first the status to respond with if there is no later one
    private CompletableFuture<GlobalStatus> follow(String xid, GlobalStatus first) {
        var result = new CompletableFuture<GlobalStatus>();
        var known = new AtomicReference<>(first);
        WaitingCall<GlobalStatus> call = context.waitingCalls().of(observer(result, known::get), metrics, () -> {});
        call.setTimeout(WAIT_MILLIS_MAX, () -> call.onNext(known.get()));
        access.follow(call, ControllerContext.MEMBER, ReadPermission.ROOT, xid, log -> progress(log, xid), progress -> {
            known.set(progress.status());
            if (progress.isFinal()) {
                call.onNext(progress.status());
            }
        });
        return result;
    }

    private static StreamObserver<GlobalStatus> observer(
            CompletableFuture<GlobalStatus> result, Supplier<GlobalStatus> known) {
        return new StreamObserver<>() {
            @Override
            public void onNext(GlobalStatus status) {
                result.complete(status);
            }

            // The member stops.
            @Override
            public void onError(Throwable cause) {
                result.complete(known.get());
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
        if (transaction.state() == TransactionState.COMMITTING && isVisible(reader.specs(xid))) {
            return new Progress(GlobalStatus.Committed, true);
        }
        int failures = reader.mostFailures(xid);
        return new Progress(
                SeataStatuses.of(transaction, failures), transaction.state().isOver() || failures >= FAILURES_MAX);
    }

    /// In AT mode, only undo logs are left to delete.
    private static boolean isVisible(Stream<BranchSpec> branches) {
        return branches.map(BranchSpec::forward)
                .allMatch(call -> call == null
                        || call.target().startsWith(BranchTarget.SCHEME)
                                && BranchTarget.of(call).type() == BranchType.AT);
    }
}
