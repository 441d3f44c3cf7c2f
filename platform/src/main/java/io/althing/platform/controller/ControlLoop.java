package io.althing.platform.controller;

import io.althing.api.mapping.StageFailures;
import io.althing.node.environment.Cancellable;
import io.althing.platform.concurrent.Background;
import io.althing.platform.controller.ControllerSpec.Placement;
import io.althing.platform.error.RequestException;
import io.althing.platform.scope.WorkCancelledException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Drives one controller for one leadership term: decides when to run a pass, and backs off after
/// failures. Only the scheduler's thread may use it, except for [#wake].
final class ControlLoop {
    private static final System.Logger LOG = System.getLogger(ControlLoop.class.getName());
    private static final long FIRST_BACK_OFF_MILLIS = 250;
    private static final long BACK_OFF_MILLIS_MAX = 10_000;

    /// The number of consecutive failures at which logging begins. A few failures are normal during
    /// a change of leader.
    private static final int SILENT_FAILURES = 4;

    /// The longest wait before [Controller#waitMillis] is called again while work is scheduled for
    /// later. The cluster's time can drift from the scheduler's clock, so long waits must be
    /// recomputed.
    private static final long WAIT_MILLIS_MAX = 60_000;

    /// The longest wait while the cluster's time lags behind after a jump of the clocks. The
    /// cluster's time can then catch up at any moment.
    private static final long HELD_WAIT_MILLIS_MAX = 1_000;

    private final ControllerSpec spec;
    private final ControllerEnvironment environment;
    private final ControllerCounts counts;
    private final BooleanSupplier isInTerm;
    private final long term;
    private final AtomicBoolean isWoken = new AtomicBoolean();
    /// Is replaced when the controller is restarted.
    private volatile ControllerContext context;

    private @Nullable Controller controller;
    private @Nullable Cancellable timer;
    private long timerNanos;

    /// Whether the controller is running, or is waiting to retry after a failure.
    private boolean isBusy;

    private boolean isWokenMeanwhile;
    private boolean isConfirmed;
    private int failures;

    /// @param isInTerm returns whether this member, as far as it knows, is still the leader in
    ///     `term`
    ControlLoop(
            ControllerSpec spec,
            ControllerEnvironment environment,
            ControllerCounts counts,
            long term,
            BooleanSupplier isInTerm) {
        this.spec = spec;
        this.environment = environment;
        this.counts = counts;
        this.isInTerm = isInTerm;
        this.term = term;
        this.context = new ControllerContext(environment, spec.name(), term, this::wake, this::report, this::restart);
        counts.isRunning = true;
    }

    void wake() {
        if (isWoken.compareAndSet(false, true)) {
            context.execute(this::check);
        }
    }

    private void check() {
        isWoken.set(false);
        isWokenMeanwhile = isBusy;
        if (isBusy || !isInTerm.getAsBoolean()) {
            return;
        }
        isBusy = true;
        try {
            if (controller == null) {
                controller = spec.create().apply(context);
            }
            long nowMillis = context.nowMillis();
            long waitMillis = controller.waitMillis(nowMillis);
            if (waitMillis > 0) {
                end(waitMillis == Controller.IDLE ? waitMillis : Math.min(waitMillis, WAIT_MILLIS_MAX));
            } else {
                pass(controller, nowMillis);
            }
        } catch (RuntimeException | Error e) {
            backOff(e);
        }
    }

    private void pass(Controller current, long nowMillis) {
        Background.logFailure(confirmLeadership()
                .thenCompose(isLeader -> {
                    if (!isLeader) {
                        return Controller.next(Controller.IDLE);
                    }
                    isConfirmed = true;
                    counts.passes.increment();
                    return current.reconcile(nowMillis);
                })
                .whenCompleteAsync(
                        (nextMillis, failure) -> {
                            if (failure == null) {
                                failures = 0;
                                end(nextMillis);
                            } else {
                                backOff(failure);
                            }
                        },
                        context));
    }

    /// Confirms that this member is still the leader, if the controller's placement requires that.
    /// Another member may have become leader and changed the state without this one knowing. The
    /// read barrier succeeds only with a majority, and waits until all committed entries are
    /// applied (Raft thesis, section 6.4).
    private CompletableFuture<Boolean> confirmLeadership() {
        boolean isNeeded =
                spec.placement() == Placement.LEADER || spec.placement() == Placement.LEADER_PROPOSING && !isConfirmed;
        if (!isNeeded) {
            return CompletableFuture.completedFuture(true);
        }
        return context.catchUp().thenApply(_ -> isInTerm.getAsBoolean());
    }

    private void end(long nextMillis) {
        isBusy = false;
        if (isWokenMeanwhile || nextMillis <= 0) {
            wake();
        }
        if (nextMillis <= 0 || nextMillis == Controller.IDLE) {
            return;
        }
        boolean isHeld = environment.member().clockStatus().behindMillis() > 0;
        long waitMillis = isHeld ? Math.min(nextMillis, HELD_WAIT_MILLIS_MAX) : nextMillis;
        long dueNanos = context.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
        // Keep an existing timer that fires earlier. An early wake-up costs less than a new timer for each change.
        if (timer == null || dueNanos - timerNanos < 0) {
            if (timer != null) {
                timer.cancel();
            }
            timerNanos = dueNanos;
            timer = context.schedule(waitMillis, () -> {
                timer = null;
                wake();
            });
        }
    }

    private void backOff(Throwable failure) {
        long delayMillis = Math.min(BACK_OFF_MILLIS_MAX, FIRST_BACK_OFF_MILLIS << Math.min(failures, Byte.SIZE));
        failures++;
        context.schedule(delayMillis, () -> end(0));
        report(failure);
    }

    private void report(Throwable failure) {
        counts.failures.increment();
        Throwable cause = StageFailures.cause(failure);
        if (!(cause instanceof RequestException
                || cause instanceof IOException
                || cause instanceof TimeoutException
                || cause instanceof ObjectHaltedException)) {
            environment.onDefect().accept(spec.name(), cause);
        } else if (failures >= SILENT_FAILURES && Integer.bitCount(failures) == 1) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=controller_failed controller={0} times={1} reason=\"{2}\"",
                    spec.name(),
                    failures,
                    cause.getMessage());
        }
    }

    /// Replaces a controller whose work was cancelled at an arbitrary point. Nothing is lost,
    /// because a new controller finds all unfinished work in the state.
    private void restart(WorkCancelledException cause) {
        closeController();
        controller = null;
        timer = null;
        context = new ControllerContext(environment, spec.name(), term, this::wake, this::report, this::restart);
        isWoken.set(false);
        isBusy = true;
        backOff(cause);
    }

    void close() {
        counts.isRunning = false;
        closeController();
    }

    private void closeController() {
        context.close();
        if (controller != null) {
            context.attempt(controller::close);
        }
    }
}
