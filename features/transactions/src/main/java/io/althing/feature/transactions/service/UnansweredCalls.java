package io.althing.feature.transactions.service;

import io.althing.feature.transactions.state.TransactionOperation.ReportCall;
import io.althing.feature.transactions.state.model.CallKey;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.node.environment.Cancellable;
import io.althing.platform.concurrent.Background;
import io.althing.platform.controller.ControllerContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Waits for the outcomes of calls to participants, and fails the calls that time out. All calls
/// share one timer, and outcomes that arrive together share one task on the coordinator's
/// scheduler. Use it only on that scheduler.
final class UnansweredCalls {
    /// @param isOrdered whether other calls may become due when this call is reported
    /// @param isAwaited see [ParticipantCaller#isAwaited]
    private record Call(
            CompletableFuture<CallOutcome> outcome,
            int timeoutMillis,
            long deadlineNanos,
            boolean isOrdered,
            boolean isAwaited) {}

    private final ControllerContext context;
    private final HeldOutcomes answered;
    private final Map<CallKey, Call> calls = new LinkedHashMap<>();

    /// The number of [#calls] of each transaction.
    private final Map<String, Integer> counts = new HashMap<>();

    /// The outcomes on their way to the scheduler. Any thread adds to this queue.
    private final Queue<ReportCall> arrived = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean isCollecting = new AtomicBoolean();
    private @Nullable Cancellable timer;
    private long timerNanos;

    /// @param answered receives the outcomes on the scheduler
    UnansweredCalls(ControllerContext context, HeldOutcomes answered) {
        this.context = context;
        this.answered = answered;
    }

    /// Adds a call that has just been made. Its branch must have no other call here.
    void add(DueCall due, CompletableFuture<CallOutcome> outcome, boolean isAwaited) {
        int timeoutMillis = due.call().timeoutMillis();
        long deadlineNanos = context.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        boolean isOrdered = due.kind() == TransactionKind.SAGA || due.direction() != DueCall.Direction.FORWARD;
        var call = new Call(outcome, timeoutMillis, deadlineNanos, isOrdered, isAwaited);
        counts.merge(due.transaction(), 1, Integer::sum);
        calls.put(new CallKey(due.transaction(), due.branch()), call);
        wakeBy(call.deadlineNanos());
        Background.logFailure(outcome.exceptionally(CallOutcomes::failed).thenAccept(result -> {
            arrived.add(new ReportCall(due.transaction(), due.branch(), due.direction(), due.attempt(), result));
            if (isCollecting.compareAndSet(false, true)) {
                context.execute(this::collect);
            }
        }));
    }

    private void collect() {
        isCollecting.set(false);
        var reports = new ArrayList<ReportCall>();
        boolean isUrgent = false;
        for (ReportCall report; (report = arrived.poll()) != null; ) {
            Call call = calls.remove(new CallKey(report.transaction(), report.branch()));
            boolean isLast = counts.compute(report.transaction(), (_, n) -> n == null || n == 1 ? null : n - 1) == null;
            // A transaction cannot end before the last of its calls, so the earlier successes can wait for that call.
            isUrgent |= call == null
                    || call.isOrdered()
                    || report.outcome().kind() != CallOutcome.Kind.SUCCEEDED
                    || (isLast && call.isAwaited());
            reports.add(report);
        }
        answered.addAll(reports, isUrgent);
    }

    private void wakeBy(long deadlineNanos) {
        if (timer != null) {
            if (timerNanos - deadlineNanos <= 0) {
                return;
            }
            timer.cancel();
        }
        timerNanos = deadlineNanos;
        long delayMillis = Math.ceilDiv(deadlineNanos - context.nanoTime(), TimeUnit.MILLISECONDS.toNanos(1));
        timer = context.schedule(Math.max(1, delayMillis), this::expire);
    }

    private void expire() {
        timer = null;
        long nowNanos = context.nanoTime();
        for (Call call : calls.values()) {
            if (call.deadlineNanos() - nowNanos <= 0) {
                call.outcome().complete(CallOutcomes.failed("no response within " + call.timeoutMillis() + " ms"));
            } else {
                wakeBy(call.deadlineNanos());
            }
        }
    }

    /// Fails all calls, so that their resources are released. Their outcomes are not passed on.
    void close() {
        calls.values()
                .forEach(call -> call.outcome().complete(CallOutcomes.failed("this member is no longer the leader")));
    }
}
