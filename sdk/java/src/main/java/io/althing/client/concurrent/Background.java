package io.althing.client.concurrent;

import io.althing.api.mapping.StageFailures;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletionStage;

/// Logs the failures of futures whose result no caller waits for. A future stores the exception of its
/// callback, so without this class a bug in a callback would leave no trace.
public final class Background {
    private static final System.Logger LOG = System.getLogger(Background.class.getName());

    private Background() {}

    /// Logs the failure of the last stage of a chain. A failure that indicates a bug, such as a
    /// `NullPointerException`, is a warning. Others, such as a rejected request, have level DEBUG.
    public static void logFailure(CompletionStage<?> stage) {
        StageFailures.watch(stage, failure -> {
            Level level = StageFailures.isBug(failure, exception -> false) ? Level.WARNING : Level.DEBUG;
            LOG.log(level, "A background action has failed", failure);
        });
    }

    /// Runs a listener of the application, and logs any exception that it throws as a warning.
    public static void runListener(Runnable listener) {
        try {
            listener.run();
        } catch (RuntimeException failure) {
            LOG.log(Level.WARNING, "A listener has thrown an exception", failure);
        }
    }
}
