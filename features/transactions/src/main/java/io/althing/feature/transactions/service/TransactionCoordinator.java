package io.althing.feature.transactions.service;

import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.TransactionReader.CallKey;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.ProtocolContext;
import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.waiting.WatchSubscription;
import io.althing.store.engine.EngineClosedException;
import io.althing.store.watch.StoreWatcher.PollResult;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Makes the calls that are due while this member leads, and reports their outcomes to the log. One for
/// each member: all protocols share it. Any thread.
///
/// It keeps nothing that a new leader needs: a call without a reported outcome is still due there, and
/// is made again.
public final class TransactionCoordinator implements MetricsSource, AutoCloseable {
    /// How long a transaction that is over can be read, unless the operator says otherwise.
    public static final Duration KEEP_ENDED = Duration.ofHours(24);

    /// How many calls one participant gets in a second, unless the operator says otherwise.
    public static final int CALLS_PER_SECOND = 10_000;

    /// While calls are due that another member makes, it may fail.
    private static final long RETRY_MILLIS = 250;

    /// Clocks can be set, and old transactions have to be deleted.
    private static final long WAIT_MILLIS_MAX = Duration.ofMinutes(1).toMillis();

    private final ProtocolContext context;
    private final Member member;
    private final InstantSource clock;
    private final Map<String, ParticipantCaller> callers = new ConcurrentHashMap<>();
    private final CallMetrics metrics = new CallMetrics();
    private final ExecutorService thread;
    private final AtomicBoolean isWoken = new AtomicBoolean();
    private volatile long keepEndedMillis = KEEP_ENDED.toMillis();

    // Only for the thread, as all fields below.
    private final CallRates rates = new CallRates(CALLS_PER_SECOND);
    private final CallsUnderWay underWay = new CallsUnderWay(rates);
    private final CallReports reports;
    private @Nullable WatchSubscription watch;
    private @Nullable ScheduledFuture<?> timer;
    private boolean isConfirming;
    private boolean isRunningDue;

    /// What the log has for this member.
    private record Work(List<DueCall> calls, boolean isRunDue, long nextMillis) {}

    TransactionCoordinator(ProtocolContext context, InstantSource clock) {
        this.context = context;
        this.member = context.member();
        this.clock = clock;
        this.thread = Executors.newSingleThreadExecutor(context.threads("transactions"));
        this.reports = new CallReports(member, clock, this::execute, report -> {
            underWay.end(new CallKey(report.transaction(), report.branch()));
            wake();
        });
        execute(this::follow);
    }

    /// Returns the one of this member.
    public static TransactionCoordinator of(ProtocolContext context) {
        return context.shared(
                TransactionCoordinator.class,
                _ -> new TransactionCoordinator(context, context.member().clusterClock()));
    }

    /// Adds a way to call participants.
    public void register(ParticipantCaller participantCaller) {
        callers.put(participantCaller.scheme(), participantCaller);
    }

    /// Sets after which time transactions that are over are deleted.
    public void keepEnded(Duration duration) {
        keepEndedMillis = duration.toMillis();
    }

    /// Sets how many calls one participant gets in a second, at least 1. Further ones stay due.
    public void limitCalls(int perSecond) {
        execute(() -> rates.limit(perSecond));
    }

    private void execute(Runnable task) {
        try {
            thread.execute(() -> {
                try {
                    task.run();
                } catch (EngineClosedException _) {
                    // The store was replaced by a newer one, or the member stops.
                    schedule(RETRY_MILLIS);
                }
            });
        } catch (RejectedExecutionException _) {
            // Closed: the next leader continues.
        }
    }

    private void follow() {
        if (watch != null) {
            watch.close();
        }
        var hub = member.store().watches(TransactionsModule.NUMBER);
        watch = context.watch(hub, TransactionReader.changesOfDue(), 0, events -> {
            // After a snapshot from the leader, changes can be missing.
            if (events instanceof PollResult.Compacted) {
                execute(this::follow);
            }
            wake();
        });
        wake();
    }

    /// Looks for work soon. Any thread.
    private void wake() {
        if (isWoken.compareAndSet(false, true)) {
            execute(this::check);
        }
    }

    private void schedule(long waitMillis) {
        if (timer != null) {
            timer.cancel(false);
        }
        try {
            timer = context.timers()
                    .schedule(this::wake, Math.clamp(waitMillis, 1, WAIT_MILLIS_MAX), TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException _) {
            // The member stops.
        }
    }

    private boolean isLeader() {
        var status = member.status();
        return status.leaderId() == status.memberId();
    }

    private void check() {
        isWoken.set(false);
        if (isConfirming) {
            // What woke this is read once the state is confirmed.
            return;
        }
        long now = clock.millis();
        long deleteBefore = now - keepEndedMillis;
        long dueMillis = TransactionAccess.read(
                member, reader -> reader.isRunDue(now, deleteBefore) ? now : reader.nextDueMillis(0));
        if (dueMillis > now) {
            schedule(dueMillis - now);
        } else if (isLeader()) {
            // Another member may lead without this one knowing it, and may have ended these transactions: a call
            // would do work that has been undone.
            isConfirming = true;
            member.awaitLinearizable(outcome -> execute(() -> {
                isConfirming = false;
                if (outcome instanceof Outcome.Answered && isLeader()) {
                    work(now, deleteBefore);
                } else {
                    schedule(RETRY_MILLIS);
                }
            }));
        } else {
            schedule(RETRY_MILLIS);
        }
    }

    private void work(long nowMillis, long deleteBeforeMillis) {
        rates.advance(nowMillis);
        var work = TransactionAccess.read(
                member,
                reader -> new Work(
                        reader.due(nowMillis, CallsUnderWay.OF_PARTICIPANT_MAX, underWay.leftOut()),
                        reader.isRunDue(nowMillis, deleteBeforeMillis),
                        reader.nextDueMillis(nowMillis)));
        long begun = work.calls().stream().filter(this::call).count();
        if (work.isRunDue() && !isRunningDue) {
            isRunningDue = true;
            TransactionAccess.writeAsMember(member, clock, List.of(new TransactionOperation.RunDue(deleteBeforeMillis)))
                    .whenComplete((_, failure) -> execute(() -> {
                        isRunningDue = false;
                        schedule(failure == null ? 0 : RETRY_MILLIS);
                    }));
        }
        boolean isMoreDue = begun > 0 && work.calls().size() == CallsUnderWay.READ_MAX;
        schedule(isMoreDue ? 0 : Math.min(work.nextMillis(), rates.nextMillis()) - nowMillis);
    }

    /// Returns false if it has to wait until another one has ended, or for the next second.
    private boolean call(DueCall due) {
        if (!underWay.begin(due)) {
            return false;
        }
        metrics.begin();
        long beginNanos = System.nanoTime();
        int timeoutMillis = due.call().timeoutMillis();
        start(due)
                .completeOnTimeout(
                        CallOutcomes.failed("no response within " + timeoutMillis + " ms"),
                        timeoutMillis,
                        TimeUnit.MILLISECONDS)
                .whenComplete((received, failure) -> {
                    var outcome = failure == null ? received : CallOutcomes.failed(failure);
                    metrics.end(outcome.kind(), System.nanoTime() - beginNanos);
                    execute(() -> reports.add(new TransactionOperation.ReportCall(
                            due.transaction(), due.branch(), due.direction(), due.attempt(), outcome)));
                });
        return true;
    }

    private CompletableFuture<CallOutcome> start(DueCall due) {
        String scheme = scheme(due.call().target());
        var caller = callers.get(scheme);
        if (caller == null) {
            return CompletableFuture.completedFuture(CallOutcomes.unreachable(
                    "this member cannot call " + scheme + " participants: is their protocol turned on?"));
        }
        try {
            return caller.call(due);
        } catch (RuntimeException e) {
            // One call that cannot be made must not keep the others from being made.
            return CompletableFuture.failedFuture(e);
        }
    }

    /// Returns `http://` for a URL, and `worker:` for `worker:NAME`.
    private static String scheme(String target) {
        int end = target.indexOf(':') + 1;
        return target.startsWith("//", end) ? target.substring(0, end + 2) : target.substring(0, end);
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        var totals = TransactionAccess.read(member, TransactionReader::totals);
        out.gauge("althing_transactions", "Transactions across services, by state.")
                .sample(totals.active(), "state", "active")
                .sample(totals.committing(), "state", "committing")
                .sample(totals.rollingBack(), "state", "rolling_back")
                .sample(totals.over(), "state", "over");
        out.gauge("althing_transactions_stuck_branches", "Branches whose calls keep failing.")
                .sample(totals.stuckBranches());
        metrics.writeMetrics(out);
    }

    @Override
    public void close() {
        execute(() -> {
            if (watch != null) {
                watch.close();
            }
            if (timer != null) {
                timer.cancel(false);
            }
        });
        thread.close();
    }
}
