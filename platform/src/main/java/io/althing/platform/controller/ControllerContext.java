package io.althing.platform.controller;

import io.althing.node.ClusterHealth;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.node.environment.Cancellable;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.platform.read.ChangeFeed;
import io.althing.platform.read.OwnState;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.KeyRange;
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
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/// What one [Controller] uses instead of threads, clocks and sockets, so that the simulator can run it.
///
/// All futures complete on the controller's scheduler, and never once the controller is closed. Only
/// [#wake] and [#execute] may be called from other threads.
public final class ControllerContext implements Executor {
    /// The caller of all that controllers write.
    public static final Caller MEMBER = Caller.of(User.ROOT);

    private final ControllerEnvironment environment;
    private final long term;
    private final Runnable wake;
    private final Consumer<Throwable> onFailure;
    private final List<ChangeFeed> feeds = new ArrayList<>();
    private boolean isClosed;

    ControllerContext(ControllerEnvironment environment, long term, Runnable wake, Consumer<Throwable> onFailure) {
        this.term = term;
        this.environment = environment;
        this.wake = wake;
        this.onFailure = onFailure;
    }

    /// Returns the member, for leases and for the health of the others. Its callbacks run on other threads:
    /// see [#ask].
    public Member member() {
        return environment.member();
    }

    /// Returns the term in which this controller's member leads; 0 for a controller of every member. A write
    /// of a replaced leader is forwarded to the new one, so an operation that must not outlive its sender's
    /// term carries this, and is compared with [io.althing.store.module.Workspace#term].
    public long term() {
        return term;
    }

    /// Returns the settings, or the interface to the outside world, that the feature has provided at its
    /// start, or its workload in the simulator.
    public <T> T provided(Class<T> type) {
        return type.cast(environment.provided().apply(type));
    }

    /// Returns the cluster's time since 1970.
    public long nowMillis() {
        return member().clusterClock().millis();
    }

    public long nanoTime() {
        return environment.clock().nanoTime();
    }

    public RandomGenerator random() {
        return environment.random();
    }

    /// Reads this member's own state. The result must not hold the state or a row of it.
    public <T> T read(StateMachineModule stateMachine, Function<KeyspaceView, T> read) {
        return OwnState.read(member(), stateMachine.number(), read);
    }

    /// Replicates an operation with all permissions. The future fails if it is refused, or its outcome is
    /// unknown.
    public <O> CompletableFuture<ModuleResponse> write(TypedStateMachine<O> stateMachine, O operation) {
        return await(ModuleRequests.send(member(), stateMachine.command(MEMBER, operation)));
    }

    /// Returns the result of a method of [#member], such as `ask(reply -> member().keepAlive(id, reply))`.
    public <T> CompletableFuture<T> ask(Consumer<Consumer<Outcome<T>>> request) {
        var result = new CompletableFuture<T>();
        request.accept(outcome -> execute(() -> {
            switch (outcome) {
                case Outcome.Answered<T>(var value) -> result.complete(value);
                case Outcome.Unavailable<T> unavailable -> result.completeExceptionally(RequestErrors.of(unavailable));
            }
        }));
        return result;
    }

    /// Returns which members are alive, as the leader sees it. The future fails if no leader responds.
    public CompletableFuture<ClusterHealth> health() {
        return ask(reply -> member().health(health -> reply.accept(
                health.leaderId() == 0
                        ? new Outcome.Unavailable<>(Outcome.Reason.NO_LEADER, true)
                        : new Outcome.Answered<>(health))));
    }

    /// Completes once this member has applied all that was committed before this call, which a majority
    /// must confirm. The next [#read] is then linearizable.
    public CompletableFuture<?> catchUp() {
        return this.<StoreView>ask(member()::awaitLinearizable);
    }

    /// Wakes the controller after each change of a range, until it is closed.
    public void watch(StateMachineModule stateMachine, KeyRange range) {
        follow(stateMachine, range, revision() + 1, ChangeFeed.waking(wake, this::revision));
    }

    /// Passes the changes of a range to a listener on the scheduler, until the controller is closed. For
    /// a controller that cannot afford to read all of its state in each pass.
    public void follow(StateMachineModule stateMachine, KeyRange range, long from, ChangeFeed.Listener listener) {
        var guarded = new ChangeFeed.Listener() {
            @Override
            public void changed(List<KeyEvent> events) {
                attempt(() -> listener.changed(events));
            }

            // After a failure the feed asks for compacted revisions again, which causes another restart.
            @Override
            public long restart() {
                long[] revision = {0};
                attempt(() -> revision[0] = listener.restart());
                return revision[0];
            }
        };
        // Not this executor: a watcher that is closed needs one more task to release itself.
        Executor executor = task -> environment.scheduler().execute(() -> attempt(task));
        feeds.add(new ChangeFeed(member().store().watches(stateMachine.number()), executor, range, from, guarded));
    }

    private long revision() {
        return member().store().revision();
    }

    /// Causes a pass soon. Any thread.
    public void wake() {
        wake.run();
    }

    /// Runs a task on the scheduler. Any thread.
    @Override
    public void execute(Runnable task) {
        environment.scheduler().execute(() -> runIfOpen(task));
    }

    /// Runs a task on the scheduler after a delay.
    public Cancellable schedule(long delayMillis, Runnable task) {
        return environment.scheduler().schedule(TimeUnit.MILLISECONDS.toNanos(delayMillis), () -> runIfOpen(task));
    }

    /// Returns the result of I/O on the scheduler.
    public <T> CompletableFuture<T> await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().whenCompleteAsync((_, _) -> {}, this);
    }

    /// Like [#await], but fails with a [TimeoutException] after a while.
    public <T> CompletableFuture<T> await(CompletionStage<T> stage, long timeoutMillis) {
        CompletableFuture<T> result = await(stage);
        Cancellable timer = schedule(
                timeoutMillis,
                () -> result.completeExceptionally(
                        new TimeoutException("no response within " + timeoutMillis + " ms")));
        return result.whenComplete((_, _) -> timer.cancel());
    }

    /// Runs what blocks or takes long on another thread, and returns its result on the scheduler.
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
