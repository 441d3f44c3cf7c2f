package io.althing.platform.controller;

import io.althing.node.ClusterHealth;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.node.environment.Cancellable;
import io.althing.platform.error.Outcomes;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.platform.read.ChangeFeed;
import io.althing.platform.read.OwnState;
import io.althing.platform.scope.WorkCancelledException;
import io.althing.platform.scope.WorkScope;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.KeyRange;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModule;
import io.althing.store.watch.KeyEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Gives one [Controller] its access to the state, the clock, timers and other threads. A
/// controller must use this context instead of its own threads, clocks and sockets, so that the
/// simulator can run it.
///
/// Each task on the scheduler runs in a [WorkScope]. If the scope cancels a task, the controller's
/// memory may be half updated. So the controller is closed, and is created again after a back-off.
/// Work in [#workOn] and [#executeApart] has a scope of its own, and fails alone.
///
/// The returned futures complete on the controller's scheduler. Once the controller is closed, they
/// never complete. Only [#wake] and [#execute] may be called from other threads.
public final class ControllerContext implements Executor {
    /// The caller on whose behalf controllers write. It has all permissions.
    public static final Caller MEMBER = Caller.of(User.ROOT);

    private final ControllerEnvironment environment;
    private final String scopeName;
    private final long term;
    private final Runnable wake;
    private final Consumer<Throwable> onFailure;
    private final Consumer<WorkCancelledException> onCancelled;
    private final List<ChangeFeed> feeds = new ArrayList<>();
    private final OwnerThrottle throttle = new OwnerThrottle(this);
    private boolean isClosed;

    ControllerContext(
            ControllerEnvironment environment,
            String name,
            long term,
            Runnable wake,
            Consumer<Throwable> onFailure,
            Consumer<WorkCancelledException> onCancelled) {
        this.scopeName = "pass of the controller " + name;
        this.onCancelled = onCancelled;
        this.term = term;
        this.environment = environment;
        this.wake = wake;
        this.onFailure = onFailure;
    }

    /// Returns the member, for example to manage leases. The member runs callbacks on other
    /// threads; use [#call] to get the result on the scheduler.
    public Member member() {
        return environment.member();
    }

    /// Returns the owner whose share pays for the work on a name; see `AuthState.ownerOfName`.
    public String ownerOf(String name) {
        return member().store().auth().ownerOfName(name);
    }

    /// Returns the Raft term in which this member is the leader, or 0 for a controller that runs at
    /// every member.
    ///
    /// A write from a deposed leader is forwarded to the new leader, and can still be applied. To
    /// prevent that, put this term into the operation, and compare it with
    /// [io.althing.store.module.Workspace#term] at apply.
    public long term() {
        return term;
    }

    /// Returns the object of this type that the feature provided at its start, such as its settings
    /// or its client for another system. In the simulator, the workload provides the object.
    public <T> T provided(Class<T> type) {
        return type.cast(environment.provided().apply(type));
    }

    /// Returns the steady time, in milliseconds. Compare it with deadlines, but not with dates.
    public long nowMillis() {
        return time().millis();
    }

    /// Returns the cluster's date, in milliseconds since 1970.
    public long dateMillis() {
        return member().clusterClock().millis();
    }

    /// Returns the steady time together with the date.
    public ClusterTime time() {
        return member().time();
    }

    /// Works like [Controller#until], and also keeps an idle cluster recording its time while the
    /// deadline is pending. Otherwise, a long deadline would never come in a cluster that is often
    /// restarted.
    public long waitFor(long dueMillis, long nowMillis) {
        if (dueMillis != Long.MAX_VALUE && dueMillis > nowMillis) {
            member().recordTime();
        }
        return Controller.until(dueMillis, nowMillis);
    }

    public long nanoTime() {
        return environment.clock().nanoTime();
    }

    public OwnerThrottle throttle() {
        return throttle;
    }

    public RandomGenerator random() {
        return environment.random();
    }

    /// Reads this member's local state, which may be stale; see [#catchUp]. The state is valid only
    /// during `read`, so the result must not refer to it or to one of its rows.
    public <T> T read(StateMachineModule stateMachine, Function<KeyspaceView, T> read) {
        return OwnState.read(member(), stateMachine.number(), keys -> read.apply(keys.at(time())));
    }

    /// Proposes an operation with all permissions. The future fails if the operation is refused, or
    /// if its outcome is unknown.
    public <O> CompletableFuture<ModuleResponse> write(TypedStateMachine<O> stateMachine, O operation) {
        return await(ModuleRequests.send(member(), stateMachine.command(MEMBER, operation)));
    }

    /// Adapts a callback-style method of [#member] to a future that completes on the scheduler. For
    /// example: `call(reply -> member().keepAlive(id, reply))`. The future fails if the cluster is
    /// unavailable.
    public <T> CompletableFuture<T> call(Consumer<Consumer<Outcome<T>>> request) {
        return Outcomes.of(done -> request.accept(outcome -> execute(() -> done.accept(outcome))));
    }

    /// Returns which members are alive, as the leader sees it. The future fails if no leader
    /// responds.
    public CompletableFuture<ClusterHealth> health() {
        return call(reply -> member().health(health -> reply.accept(
                health.leaderId() == 0
                        ? new Outcome.Unavailable<>(Outcome.Reason.NO_LEADER, true)
                        : new Outcome.Answered<>(health))));
    }

    /// Returns a future that completes once this member has applied everything that was committed
    /// before this call. That needs a confirmation from a majority. A [#read] afterwards is
    /// linearizable.
    public CompletableFuture<?> catchUp() {
        return this.<StoreView>call(member()::awaitLinearizable);
    }

    /// Wakes the controller whenever a key in the range changes, until the controller is closed.
    public void watch(StateMachineModule stateMachine, KeyRange range) {
        follow(stateMachine, range, revision() + 1, ChangeFeed.waking(wake, this::revision));
    }

    /// Works like [#watch], but wakes the controller only `delayMillis` after a change. The range
    /// is not watched during that time, so further changes cost nothing. Use this for a range that
    /// most writes change.
    public void watchLazily(StateMachineModule stateMachine, KeyRange range, long delayMillis) {
        var open = new AtomicReference<@Nullable ChangeFeed>();
        Runnable pause = () -> {
            if (open.getAndSet(null) instanceof ChangeFeed feed) {
                feeds.remove(feed);
                feed.close();
                schedule(delayMillis, () -> {
                    watchLazily(stateMachine, range, delayMillis);
                    wake.run();
                });
            }
        };
        follow(stateMachine, range, revision() + 1, ChangeFeed.waking(pause, this::revision));
        open.set(feeds.getLast());
    }

    /// Works like [#watch] from a given revision on, and closes the feed of an earlier call.
    ChangeFeed watchInstead(@Nullable ChangeFeed old, StateMachineModule stateMachine, KeyRange range, long from) {
        if (old != null) {
            feeds.remove(old);
            old.close();
        }
        follow(stateMachine, range, from, ChangeFeed.waking(wake, this::revision));
        return feeds.getLast();
    }

    /// Passes the changes of a range to a listener on the scheduler, until the controller is
    /// closed. Use this if it is too expensive to read the whole state in each pass.
    ///
    /// @param from the first revision to report
    public void follow(StateMachineModule stateMachine, KeyRange range, long from, ChangeFeed.Listener listener) {
        var guarded = new ChangeFeed.Listener() {
            @Override
            public void changed(List<KeyEvent> events) {
                attempt(() -> listener.changed(events));
            }

            // If the listener fails, this returns revision 0. The feed then finds that revision compacted, and
            // calls restart() again.
            @Override
            public long restart() {
                long[] revision = {0};
                attempt(() -> revision[0] = listener.restart());
                return revision[0];
            }
        };
        // Bypass execute(), which drops tasks after close. A closed watcher needs one more task to release itself.
        Executor executor = task -> environment.scheduler().execute(() -> attempt(task));
        feeds.add(new ChangeFeed(member().store().watches(stateMachine.number()), executor, range, from, guarded));
    }

    private long revision() {
        return member().store().revision();
    }

    /// Runs the computation for one object whose size or content a user has chosen, and protects
    /// the cluster from a crash loop. If the computation has killed or hung members twice, no
    /// member runs it again until the version changes; see [CrashGuard]. Only the call of `work` is
    /// protected, and not what it leaves to futures. Calls cannot be nested.
    ///
    /// @param name names the controller and the object, such as `endpoints/services/shop/web`
    /// @param version a number that changes with the object, such as its revision. It is 0 for work
    ///     that has no stored object, which may then take as long as a whole pass
    /// @throws ObjectHaltedException instead of running the work. Catch it, and continue with the
    ///     other objects
    public <T> T workOn(String name, long version, Supplier<T> work) {
        return environment.crashGuard() instanceof CrashGuard guard
                ? guard.run(
                        name,
                        version,
                        () -> (version == 0 ? WorkScope.ofPass(name) : WorkScope.ofRequest(name)).run(work))
                : work.get();
    }

    /// Requests a call of [Controller#reconcile] soon. May be called from any thread.
    public void wake() {
        wake.run();
    }

    /// Runs a task on the scheduler, unless the controller is closed. May be called from any
    /// thread.
    @Override
    public void execute(Runnable task) {
        environment.scheduler().execute(() -> runIfOpen(task));
    }

    /// Works like [#execute], but runs the task in a scope of its own, whose cancellation does not
    /// restart the controller. Use it for a task that passes its failure to a future.
    ///
    /// @param name describes the task in the log if it is cancelled
    public void executeApart(String name, Runnable task) {
        execute(
                environment.hasScopes()
                        ? () -> WorkScope.ofRequest(scopeName + ": " + name).enter(task)
                        : task);
    }

    /// Runs a task on the scheduler after a delay.
    public Cancellable schedule(long delayMillis, Runnable task) {
        return environment.scheduler().schedule(TimeUnit.MILLISECONDS.toNanos(delayMillis), () -> runIfOpen(task));
    }

    /// Works like [Controller#next], but keeps the pass open, so that no wake-up starts the next
    /// one earlier.
    public CompletionStage<Long> pause(long millis) {
        var end = new CompletableFuture<Long>();
        schedule(millis, () -> end.complete(0L));
        return end;
    }

    /// Returns a future with the outcome of `stage` that completes on the scheduler. Use it for
    /// asynchronous I/O.
    public <T> CompletableFuture<T> await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().whenCompleteAsync((_, _) -> {}, this);
    }

    /// Works like [#await], but fails with a [TimeoutException] after `timeoutMillis`.
    public <T> CompletableFuture<T> await(CompletionStage<T> stage, long timeoutMillis) {
        CompletableFuture<T> result = await(stage);
        Cancellable timer = schedule(
                timeoutMillis,
                () -> result.completeExceptionally(
                        new TimeoutException("no response within " + timeoutMillis + " ms")));
        return result.whenComplete((_, _) -> timer.cancel());
    }

    /// Runs a blocking or slow task on another thread. The returned future completes on the
    /// scheduler.
    public <T> CompletableFuture<T> offload(Callable<T> task) {
        var result = new CompletableFuture<T>();
        environment.blocking().execute(() -> {
            try {
                result.complete(task.call());
            } catch (Exception e) {
                result.completeExceptionally(e);
            }
        });
        return await(result);
    }

    private void runIfOpen(Runnable task) {
        if (!isClosed) {
            attempt(task);
        }
    }

    void attempt(Runnable task) {
        if (!environment.hasScopes()) {
            runReportingFailure(task);
            return;
        }
        WorkCancelledException cancellation;
        try (var turn = WorkScope.ofPass(scopeName).begin()) {
            runReportingFailure(task);
            cancellation = turn.cancellation();
        }
        if (cancellation != null && !isClosed) {
            onCancelled.accept(cancellation);
        }
    }

    private void runReportingFailure(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            onFailure.accept(e);
        }
    }

    void close() {
        isClosed = true;
        feeds.forEach(ChangeFeed::close);
    }
}
