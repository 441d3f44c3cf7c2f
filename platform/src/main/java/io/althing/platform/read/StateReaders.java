package io.althing.platform.read;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.scope.ScopedThreads;
import io.althing.platform.usage.UserMeters;
import io.althing.platform.waiting.CallbackExecutor;
import io.althing.store.auth.Caller;
import io.althing.store.data.KeyRange;
import io.althing.store.data.Limit;
import io.althing.store.data.WorkBudget;
import io.althing.store.memory.HeapShare;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;

/// Holds the threads that read the features' state at one member, and tracks the open
/// subscriptions. Features use it through [StateAccess]. Thread-safe.
public final class StateReaders implements AutoCloseable {
    private static final int THREADS_MIN = 4;

    @Limit(
            of = "reads of features' state that wait for a thread at one member",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "try later; the busiest users are refused at 7/8 of the limit")
    static final int WAITING_MAX = 20_000;

    /// The most bytes that a short read may load. A read that needs more is restarted on the single
    /// thread for long reads. So it does not delay short reads, and only one large read holds
    /// memory at a time.
    static final long SHORT_READ_BYTES = 8 << 20;

    /// The most that a long read may load, which is about a tenth of the heap.
    private static final long LONG_READ_BYTES = HeapShare.WORK.bytes() * 3 / 5;

    private static final long SHORT_READ_STEPS = 500_000;

    final Member member;
    final UserMeters userMeters;
    final Set<Subscription> subscriptions = ConcurrentHashMap.newKeySet();
    private final ReadQueue shortReads;
    private final ReadQueue longReads;
    private final Executor watchExecutor;
    private final CallbackExecutor wakeUps;
    private volatile boolean isDrained;

    private final Revocations revocations;

    /// @param watchExecutor delivers the changes to subscriptions
    public StateReaders(
            Member member,
            UserMeters userMeters,
            ThreadFactory threads,
            Executor watchExecutor,
            ScheduledExecutorService timers) {
        this.member = member;
        this.userMeters = userMeters;
        this.watchExecutor = watchExecutor;
        this.wakeUps = CallbackExecutor.inlineOrOn(watchExecutor);
        this.shortReads =
                queue(member, Math.max(THREADS_MIN, Runtime.getRuntime().availableProcessors()), threads);
        this.longReads = queue(member, 1, threads);
        this.revocations = new Revocations(member, watchExecutor, timers);
        // Each delivery checks the permission. This listener also ends subscriptions that have nothing to deliver.
        revocations.onChange(
                () -> execute(Caller.ANONYMOUS, false, () -> subscriptions.forEach(Subscription::isAllowed), _ -> {}));
    }

    private static ReadQueue queue(Member member, int count, ThreadFactory threads) {
        String name = "read of state";
        return new ReadQueue(
                name,
                ScopedThreads.fixed(name, count, new LinkedBlockingQueue<>(), threads),
                WAITING_MAX,
                member.memory(HeapShare.WORK));
    }

    public Revocations revocations() {
        return revocations;
    }

    /// Returns the work budget for one attempt of a short or a long read.
    static WorkBudget budget(boolean isLong) {
        return isLong
                ? WorkBudget.forRead(Long.MAX_VALUE, LONG_READ_BYTES)
                : WorkBudget.forRead(SHORT_READ_STEPS, SHORT_READ_BYTES);
    }

    long revision() {
        return member.store().revision();
    }

    /// Queues a one-time read of a client. If the queue is full, calls `onRefused` instead.
    ///
    /// @param bytes the memory that the request holds while it waits
    void read(Caller caller, boolean isLong, long bytes, Runnable task, Consumer<RequestException> onRefused) {
        offer(caller, isLong, bytes, task, true, onRefused);
    }

    /// Queues a task of a subscription. It is accepted even if the queue is full, because each
    /// subscription has at most one waiting task.
    ///
    /// @param isLong whether the task reads many keys: see [StateAccess#sizedFor]
    void execute(Caller caller, boolean isLong, Runnable task, Consumer<RequestException> onStopped) {
        offer(caller, isLong, 0, task, false, onStopped);
    }

    private void offer(
            Caller caller,
            boolean isLong,
            long bytes,
            Runnable task,
            boolean isLimited,
            Consumer<RequestException> onRefused) {
        try {
            if (!(isLong ? longReads : shortReads).offer(caller, task, bytes, isLimited)) {
                onRefused.accept(RequestErrors.of(Outcome.Reason.OVERLOADED));
            }
        } catch (RejectedExecutionException _) {
            onRefused.accept(RequestErrors.serverStopped());
        }
    }

    ChangeFeed feed(int stateMachine, KeyRange range, long from, ChangeFeed.Listener listener) {
        return new ChangeFeed(member.store().watches(stateMachine), watchExecutor, range, from, listener);
    }

    /// Opens a feed that only runs `wake` after changes. That may happen on the thread that applies
    /// the log, which saves a change of thread, so `wake` must only queue a task.
    ChangeFeed feed(int stateMachine, KeyRange range, long from, Runnable wake) {
        var listener = ChangeFeed.waking(wake, this::revision);
        return new ChangeFeed(member.store().watches(stateMachine), wakeUps, range, from, listener);
    }

    void add(Subscription subscription) {
        subscription.count();
        subscriptions.add(subscription);
        if (subscription.isOver()) {
            subscriptions.remove(subscription);
        } else if (isDrained) {
            subscription.fail(RequestErrors.serverStopped());
        }
    }

    /// Ends all current and future subscriptions at shutdown, with an error that makes their
    /// clients continue at another member.
    public void drain() {
        isDrained = true;
        subscriptions.forEach(each -> each.fail(RequestErrors.serverStopped()));
    }

    @Override
    public void close() {
        shortReads.close();
        longReads.close();
    }
}
