package io.althing.platform.controller;

import io.althing.platform.state.Table;
import io.althing.platform.state.Timer;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/// Where a [Controller] runs, and how it is created.
///
/// @param name for logs and metrics, such as `due-messages`
public record ControllerSpec(String name, Placement placement, Function<ControllerContext, Controller> create) {
    public enum Placement {
        /// At the leader. Before each pass a majority confirms that it still leads, and it has applied all
        /// that was committed. So a pass never acts on the outside world for a state that is out of date.
        LEADER,

        /// At the leader, with one confirmation for the term: for a controller that only proposes
        /// operations, which the state machine checks again.
        LEADER_PROPOSING,

        /// At each member, from its start to its stop.
        EVERY_MEMBER
    }

    public static ControllerSpec atLeader(String name, Function<ControllerContext, Controller> create) {
        return new ControllerSpec(name, Placement.LEADER, create);
    }

    public static ControllerSpec atEveryMember(String name, Function<ControllerContext, Controller> create) {
        return new ControllerSpec(name, Placement.EVERY_MEMBER, create);
    }

    /// Returns a controller that proposes an operation whenever the first of some timers is due.
    public static <O> ControllerSpec whenDue(
            String name, TypedStateMachine<O> stateMachine, Table<? extends Timer, ?> timers, O operation) {
        return whenDue(
                name, stateMachine, List.of(timers.all().range()), keys -> Timer.nextMillis(timers, keys), operation);
    }

    /// Returns a controller that proposes an operation whenever a time has come.
    ///
    /// @param ranges the keys that the time depends on
    /// @param dueMillis returns the time since 1970; [Long#MAX_VALUE] for never
    public static <O> ControllerSpec whenDue(
            String name,
            TypedStateMachine<O> stateMachine,
            List<KeyRange> ranges,
            ToLongFunction<KeyspaceView> dueMillis,
            O operation) {
        return new ControllerSpec(name, Placement.LEADER_PROPOSING, context -> {
            ranges.forEach(range -> context.watch(stateMachine, range));
            return new Controller() {
                @Override
                public long waitMillis(long nowMillis) {
                    return Controller.until(context.read(stateMachine, dueMillis::applyAsLong), nowMillis);
                }

                @Override
                public CompletionStage<Long> reconcile(long nowMillis) {
                    return context.write(stateMachine, operation).thenApply(_ -> 0L);
                }
            };
        });
    }
}
