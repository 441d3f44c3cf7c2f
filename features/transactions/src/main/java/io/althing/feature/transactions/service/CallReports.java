package io.althing.feature.transactions.service;

import io.althing.feature.transactions.state.TransactionOperation.ReportCall;
import io.althing.feature.transactions.state.TransactionRequest;
import io.althing.node.Member;
import io.grpc.Status;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes outcomes of calls to the log. Those that come while one entry is being written share the
/// next one. For the coordinator's thread.
final class CallReports {
    private static final System.Logger LOG = System.getLogger(CallReports.class.getName());
    private static final long RETRY_MILLIS = 250;

    /// Longer entries would not fit into the log.
    private static final int BATCH_BYTES_MAX = 512 << 10;

    private final Member member;
    private final InstantSource clock;
    private final Executor thread;
    private final Consumer<ReportCall> ended;
    private final Deque<ReportCall> waiting = new ArrayDeque<>();
    private boolean isWriting;

    /// One after a failure: an outcome that the cluster refuses must not hold up the others.
    private int batchMax = TransactionRequest.OPERATIONS_MAX;

    /// @param ended receives each outcome that is written, or that this member gives up because another
    ///     one leads: the new leader makes the call again
    CallReports(Member member, InstantSource clock, Executor thread, Consumer<ReportCall> ended) {
        this.member = member;
        this.clock = clock;
        this.thread = thread;
        this.ended = ended;
    }

    void add(ReportCall report) {
        waiting.add(report);
        write();
    }

    private void write() {
        if (isWriting || waiting.isEmpty()) {
            return;
        }
        isWriting = true;
        var batch = takeBatch();
        TransactionAccess.writeAsMember(member, clock, batch)
                .whenComplete((_, failure) -> thread.execute(() -> written(batch, failure)));
    }

    /// At least one.
    private List<ReportCall> takeBatch() {
        var batch = new ArrayList<ReportCall>();
        int bytes = 0;
        while (!waiting.isEmpty() && batch.size() < batchMax) {
            var next = waiting.getFirst().outcome();
            bytes += next.result().length() + next.answer().length();
            if (bytes > BATCH_BYTES_MAX && !batch.isEmpty()) {
                break;
            }
            batch.add(waiting.removeFirst());
        }
        return batch;
    }

    private void written(List<ReportCall> batch, @Nullable Throwable failure) {
        isWriting = false;
        var status = member.status();
        if (failure == null || status.leaderId() != status.memberId()) {
            batchMax = TransactionRequest.OPERATIONS_MAX;
            batch.forEach(ended);
            write();
            return;
        }
        batchMax = 1;
        waiting.addAll(batch);
        CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS, thread)
                .execute(this::write);
        if (Status.fromThrowable(failure).getCode() != Status.Code.UNAVAILABLE) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=transaction_calls_not_reported count={0} first={1} reason=\"{2}\"",
                    batch.size(),
                    batch.getFirst().transaction(),
                    failure.getMessage());
        }
    }
}
