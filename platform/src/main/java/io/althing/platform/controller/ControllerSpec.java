package io.althing.platform.controller;

import io.althing.platform.state.Table;
import io.althing.platform.state.Timer;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/// Declares a [Controller]: at which members it runs, and how it is created.
///
/// @param name the name in logs and metrics, such as `due-messages`
/// @param create creates the controller; for a controller at the leader, it is called again in each
///     term
public record ControllerSpec(String name, Placement placement, Function<ControllerContext, Controller> create) {
    /// At this rate, a paced controller takes about a tenth of the apply thread.
    private static final long PACED_STEPS_PER_MILLI = 1_000;

    private static final long PAUSE_MILLIS_MIN = 10;

    /// The members at which a controller runs, and how often it confirms its leadership.
    public enum Placement {
        /// Runs at the leader. Before each call of [Controller#reconcile], a majority confirms that
        /// this member is still the leader, and the member applies everything that was committed.
        /// So each call starts from up-to-date state. Use this for controllers that act on the
        /// outside world.
        LEADER,

        /// Runs at the leader, but confirms leadership only once per term. Use this for a
        /// controller that only proposes operations, which the state machine validates again.
        LEADER_PROPOSING,

        /// Runs at every member, from its start until it stops.
        EVERY_MEMBER
    }

    public static ControllerSpec atLeader(String name, Function<ControllerContext, Controller> create) {
        return new ControllerSpec(name, Placement.LEADER, create);
    }

    public static ControllerSpec atEveryMember(String name, Function<ControllerContext, Controller> create) {
        return new ControllerSpec(name, Placement.EVERY_MEMBER, create);
    }

    /// Declares a controller that proposes `operation` whenever the earliest timer in a table is
    /// due. Applying the operation must remove or postpone the due timers; otherwise it is proposed
    /// again at once.
    public static <O> ControllerSpec whenDue(
            String name, TypedStateMachine<O> stateMachine, Table<? extends Timer, ?> timers, O operation) {
        return whenDue(
                name, stateMachine, List.of(timers.all().range()), keys -> Timer.nextMillis(timers, keys), operation);
    }

    /// Declares a controller that proposes `operation` whenever the time that `dueMillis` computes
    /// has come. Applying the operation must move that time on; otherwise it is proposed again at
    /// once.
    ///
    /// @param ranges the keys that the time depends on; a change of them recomputes it
    /// @param dueMillis returns the steady time, or [Long#MAX_VALUE] for never. For a date, return
    ///     [io.althing.store.module.ClusterTime#expectedAt]
    public static <O> ControllerSpec whenDue(
            String name,
            TypedStateMachine<O> stateMachine,
            List<KeyRange> ranges,
            ToLongFunction<KeyspaceView> dueMillis,
            O operation) {
        return proposing(
                name,
                stateMachine,
                context -> ranges.forEach(range -> context.watch(stateMachine, range)),
                dueMillis,
                operation,
                _ -> 0);
    }

    /// Works like [#whenDue(String, TypedStateMachine, List, ToLongFunction, Object)], but notices
    /// a change of the range up to `delayMillis` late. Use it if most writes change the timers, so
    /// that they do not wake the controller each time.
    public static <O> ControllerSpec soonAfterDue(
            String name,
            TypedStateMachine<O> stateMachine,
            KeyRange range,
            long delayMillis,
            ToLongFunction<KeyspaceView> dueMillis,
            O operation) {
        return proposing(
                name,
                stateMachine,
                context -> context.watchLazily(stateMachine, range, delayMillis),
                dueMillis,
                operation,
                _ -> 0);
    }

    /// Works like [#whenDue(String, TypedStateMachine, Table, Object)], but pauses after each
    /// operation in proportion to its work. Use it if a cheap request can make an expensive operation
    /// due, because the limits of users do not apply to controllers.
    ///
    /// @param steps returns the steps that the operation has taken
    public static <O> ControllerSpec pacedWhenDue(
            String name,
            TypedStateMachine<O> stateMachine,
            Table<? extends Timer, ?> timers,
            O operation,
            ToLongFunction<ModuleResponse> steps) {
        return proposing(
                name,
                stateMachine,
                context -> context.watch(stateMachine, timers.all().range()),
                keys -> Timer.nextMillis(timers, keys),
                operation,
                steps);
    }

    private static <O> ControllerSpec proposing(
            String name,
            TypedStateMachine<O> stateMachine,
            Consumer<ControllerContext> watch,
            ToLongFunction<KeyspaceView> dueMillis,
            O operation,
            ToLongFunction<ModuleResponse> steps) {
        return new ControllerSpec(name, Placement.LEADER_PROPOSING, context -> {
            watch.accept(context);
            return new Controller() {
                @Override
                public long waitMillis(long nowMillis) {
                    return context.waitFor(context.read(stateMachine, dueMillis::applyAsLong), nowMillis);
                }

                @Override
                public CompletionStage<Long> reconcile(long nowMillis) {
                    return context.write(stateMachine, operation)
                            .thenApply(response -> steps.applyAsLong(response) / PACED_STEPS_PER_MILLI)
                            .thenCompose(
                                    millis -> millis < PAUSE_MILLIS_MIN ? Controller.next(0) : context.pause(millis));
                }
            };
        });
    }
}
