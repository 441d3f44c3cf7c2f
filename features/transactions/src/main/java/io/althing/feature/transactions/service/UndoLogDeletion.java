package io.althing.feature.transactions.service;

import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.controller.ControllerSpec;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/// Tells applications to delete old undo logs. Those of finished transactions are deleted at once,
/// but some remain: a rollback without a first phase leaves one against a late first phase.
///
/// Every member does it, because applications may not be connected to the leader; to delete twice is
/// harmless.
public final class UndoLogDeletion implements Controller {
    public static final ControllerSpec SPEC = ControllerSpec.atEveryMember("undo-logs", UndoLogDeletion::new);

    /// When undo logs are first deleted after a start at the latest, as with Seata's server.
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
