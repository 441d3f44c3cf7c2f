package io.althing.feature.transactions.service;

import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.controller.ControllerSpec;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/// The controller that periodically tells applications to delete old undo logs. The undo logs of
/// finished transactions are deleted at once, but some remain: a rollback that finds no first phase
/// leaves a marker that blocks a late first phase.
///
/// It runs on every member, because applications may not be connected to the leader. Deleting twice
/// is harmless.
public final class UndoLogDeletion implements Controller {
    public static final ControllerSpec SPEC = ControllerSpec.atEveryMember("undo-logs", UndoLogDeletion::new);

    /// The longest delay from a member's start to the first deletion, which is the same as in
    /// Seata's server.
    private static final long FIRST_NANOS = TimeUnit.MINUTES.toNanos(3);

    private final ControllerContext context;
    private final long periodNanos;
    private long dueNanos;

    private UndoLogDeletion(ControllerContext context) {
        this.context = context;
        this.periodNanos =
                context.provided(CoordinatorSettings.class).undoLogPeriod().toNanos();
        this.dueNanos = context.nanoTime() + Math.min(FIRST_NANOS, periodNanos);
    }

    @Override
    public long waitMillis(long nowMillis) {
        return TimeUnit.NANOSECONDS.toMillis(dueNanos - context.nanoTime());
    }

    @Override
    public CompletionStage<Long> reconcile(long nowMillis) {
        context.provided(ParticipantCaller.class).deleteOldUndoLogs();
        dueNanos = context.nanoTime() + periodNanos;
        return Controller.next(0);
    }
}
