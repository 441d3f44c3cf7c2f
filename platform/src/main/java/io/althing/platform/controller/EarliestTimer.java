package io.althing.platform.controller;

import io.althing.platform.read.ChangeFeed;
import io.althing.platform.state.Table;
import io.althing.platform.state.Timer;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModule;
import org.jspecify.annotations.Nullable;

/// Finds out for a controller when the next deadline in a table of [Timer]s is due, and wakes the
/// controller only if a still earlier deadline is added. Use it instead of
/// [ControllerContext#watch] if most writes add or remove a timer. Only the controller's scheduler
/// may use it.
public final class EarliestTimer {
    private final ControllerContext context;
    private final StateMachineModule stateMachine;
    private final Table<? extends Timer, ?> timers;
    private @Nullable ChangeFeed earlier;
    private long knownMillis;

    public EarliestTimer(ControllerContext context, StateMachineModule stateMachine, Table<? extends Timer, ?> timers) {
        this.context = context;
        this.stateMachine = stateMachine;
        this.timers = timers;
    }

    /// Returns when the earliest timer is due, or [Long#MAX_VALUE] if there are no timers. The
    /// controller must call this method again by that time, because later timers do not wake it.
    public long dueMillis(KeyspaceView keys) {
        long dueMillis = Timer.nextMillis(timers, keys);
        if (earlier == null || dueMillis != knownMillis) {
            knownMillis = dueMillis;
            earlier = context.watchInstead(
                    earlier, stateMachine, timers.all().before(dueMillis).range(), keys.revision() + 1);
        }
        return dueMillis;
    }
}
