package io.althing.platform.concurrent;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.althing.api.mapping.StageFailures;
import io.althing.node.metrics.LogThrottle;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/// Logs the failures of futures and timers whose result no caller waits for. A future stores the
/// exception of its callback, so without this class a bug in a callback would leave no trace.
///
/// A failure that indicates a bug, such as a `NullPointerException`, is logged as a warning. Other
/// failures, such as a rejected or cancelled request, are normal, and are logged at level DEBUG.
public final class Background {
    private static final System.Logger LOG = System.getLogger(Background.class.getName());

    private static final LogThrottle THROTTLE = new LogThrottle();

    private Background() {}

    /// Logs the failure of the last stage of a chain.
    public static void logFailure(CompletionStage<?> stage) {
        StageFailures.watch(stage, Background::log);
    }

    /// Runs a task once after a delay, and logs its failure.
    @CanIgnoreReturnValue
    public static ScheduledFuture<?> schedule(
            ScheduledExecutorService timers, Runnable task, long delay, TimeUnit unit) {
        return timers.schedule(logged(task), delay, unit);
    }

    /// Runs a task repeatedly, with a pause between two runs. A failed run is logged, and the task
    /// runs again; the executor alone would cancel the task.
    @CanIgnoreReturnValue
    public static ScheduledFuture<?> scheduleWithFixedDelay(
            ScheduledExecutorService timers, Runnable task, long firstDelay, long delay, TimeUnit unit) {
        return timers.scheduleWithFixedDelay(logged(task), firstDelay, delay, unit);
    }

    /// Like [#scheduleWithFixedDelay], but the period is the time between the starts of two runs.
    @CanIgnoreReturnValue
    public static ScheduledFuture<?> scheduleAtFixedRate(
            ScheduledExecutorService timers, Runnable task, long firstDelay, long period, TimeUnit unit) {
        return timers.scheduleAtFixedRate(logged(task), firstDelay, period, unit);
    }

    /// Runs a task on an executor. Drops the task if the executor has been shut down.
    public static void executeUnlessStopped(Executor executor, Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException _) {
            // The owner of the executor is stopping, so the task is obsolete.
        }
    }

    /// Like [#schedule], but drops the task if the timers have been shut down.
    public static void scheduleUnlessStopped(
            ScheduledExecutorService timers, Runnable task, long delay, TimeUnit unit) {
        executeUnlessStopped(each -> schedule(timers, each, delay, unit), task);
    }

    private static Runnable logged(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error failure) {
                log(failure);
            }
        };
    }

    private static void log(Throwable failure) {
        if (!isBug(failure)) {
            LOG.log(Level.DEBUG, "event=background_failure", failure);
            return;
        }
        if (THROTTLE.admit(failure.toString(), System.nanoTime()) >= 0) {
            LOG.log(Level.WARNING, "event=background_defect", failure);
        }
    }

    /// Returns whether a failure indicates a bug. An `IllegalArgumentException` does not, because
    /// it reports an invalid request.
    static boolean isBug(Throwable failure) {
        return StageFailures.isBug(failure, IllegalArgumentException.class::isInstance);
    }
}
