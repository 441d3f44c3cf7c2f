package io.althing.protocol.seata.transaction;

import io.althing.feature.transactions.service.TransactionAccess;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.node.metrics.WaitingCallMetrics;
import io.althing.platform.ProtocolContext;
import io.althing.platform.concurrent.Background;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.read.ChangeFeed;
import io.althing.platform.waiting.WaitingCall;
import io.althing.store.data.KeyRange;
import io.althing.store.watch.WatchHub;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.seata.core.model.BranchType;
import org.apache.seata.core.model.GlobalStatus;

/// Waits while the participants of a decided transaction commit or roll back, so that an
/// application sees the result when its call returns. Thread-safe.
final class SecondPhase {
    /// The longest time that a response waits for the participants. After it, the coordinator
    /// continues the second phase in the background.
    private static final long WAIT_MILLIS_MAX = 10_000;

    /// The wait ends when a branch has failed this often. One failure is tolerated, because the
    /// next call often succeeds soon.
    private static final int FAILURES_MAX = 2;

    private final ProtocolContext context;
    private final TransactionAccess access;
    private final WaitingCallMetrics metrics = new WaitingCallMetrics();

    /// The current status of a transaction.
    ///
    /// @param isFinal whether to respond with this status now, because further waiting is unlikely
    ///     to help
    /// @param revision the revision of the state that was read
    /// @param row the key that changes next
    private record Progress(GlobalStatus status, boolean isFinal, long revision, KeyRange row) {}

    SecondPhase(ProtocolContext context, TransactionAccess access) {
        this.context = context;
        this.access = access;
        context.waitingCalls().register("seata_second_phase", metrics);
    }

    /// Waits for the second phase, and returns the status to report. Fails with `UNAVAILABLE` if
    /// this member cannot read the transaction, so that the client does not mistake the failure for
    /// an outcome.
    CompletableFuture<GlobalStatus> await(String xid) {
        return read(xid)
                .exceptionallyCompose(failure ->
                        CompletableFuture.failedFuture(ErrorKind.UNAVAILABLE.because("the transaction cannot be read")))
                .thenCompose(first ->
                        first.isFinal() ? CompletableFuture.completedFuture(first.status()) : follow(xid, first));
    }

    /// Reads the progress, without a change of thread if the transaction is cached. It usually is,
    /// because it has just been written.
    private CompletableFuture<Progress> read(String xid) {
        return context.cacheFirstReads()
                .read(
                        ControllerContext.MEMBER,
                        () -> access.state().readNow(keys -> progress(new TransactionReader(keys), xid)));
    }

    /// Watches the transaction until its status is final or the wait times out, and returns the
    /// last known status.
    ///
    /// @param first the progress to report if no later one is seen
    private CompletableFuture<GlobalStatus> follow(String xid, Progress first) {
        var result = new CompletableFuture<GlobalStatus>();
        var known = new AtomicReference<>(first);
        WaitingCall<GlobalStatus> call =
                context.waitingCalls().of(observer(result, () -> known.get().status()), metrics, () -> {});
        call.setTimeout(WAIT_MILLIS_MAX, () -> call.onNext(known.get().status()));
        watch(xid, first, call, known);
        return result;
    }

    /// Watches the row that holds the transaction at `from`, and follows it if it moves.
    private void watch(String xid, Progress from, WaitingCall<GlobalStatus> call, AtomicReference<Progress> known) {
        Runnable check = () -> Background.logFailure(read(xid).whenComplete((progress, failure) -> {
            if (failure != null) {
                call.onError(failure);
            } else if (progress.isFinal()) {
                call.onNext(progress.status());
            } else {
                known.accumulateAndGet(progress, (old, next) -> next.revision() > old.revision() ? next : old);
                if (!progress.row().equals(from.row())) {
                    context.watchExecutor().execute(() -> watch(xid, progress, call, known));
                }
            }
        }));
        WatchHub hub = context.member().store().watches(TransactionsModule.NUMBER);
        call.hold(() -> new ChangeFeed(
                hub,
                context.waitingCalls().callbackExecutor(),
                from.row(),
                from.revision() + 1,
                ChangeFeed.waking(check, hub::revision))::close);
    }

    private static StreamObserver<GlobalStatus> observer(
            CompletableFuture<GlobalStatus> result, Supplier<GlobalStatus> known) {
        return new StreamObserver<>() {
            @Override
            public void onNext(GlobalStatus status) {
                result.complete(status);
            }

            // Responds with the last known status when the wait is aborted because the member stops.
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
        KeyRange row = reader.changesOf(xid);
        if (transaction == null) {
            return new Progress(GlobalStatus.Finished, true, reader.revision(), row);
        }
        if (transaction.state() == TransactionState.COMMITTING && isVisible(reader.pendingSpecs(xid))) {
            return new Progress(GlobalStatus.Committed, true, reader.revision(), row);
        }
        int failures = reader.mostFailures(xid);
        return new Progress(
                SeataStatuses.of(transaction, failures),
                transaction.state().isOver() || failures >= FAILURES_MAX,
                reader.revision(),
                row);
    }

    /// Returns whether the changes of the branches are already visible. That is true in AT mode,
    /// where the second phase of a commit only deletes undo logs.
    private static boolean isVisible(Stream<BranchSpec> branches) {
        return branches.map(BranchSpec::forward)
                .allMatch(call -> call == null
                        || call.target().startsWith(BranchTarget.SCHEME)
                                && BranchTarget.of(call).type() == BranchType.AT);
    }
}
