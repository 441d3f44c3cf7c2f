package io.althing.client.concurrent;

import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/// Logs the failures of futures whose result no caller waits for. A future stores the exception of its
/// callback, so without this class a bug in a callback would leave no trace.
public final class Background {
    private static final System.Logger LOG = System.getLogger(Background.class.getName());
    private static final Set<String> PACKAGES_OF_BUGS = Set.of("java.lang", "java.util");

    private Background() {}

    /// Logs the failure of the last stage of a chain. A failure that indicates a bug, such as a
    /// `NullPointerException`, is a warning. Others, such as a rejected request, have level DEBUG.
    @SuppressWarnings("FutureReturnValueIgnored") // The failure of the returned stage has been logged.
    public static void logFailure(CompletionStage<?> stage) {
        stage.whenComplete((result, failure) -> {
            if (failure != null) {
                LOG.log(isBug(failure) ? Level.WARNING : Level.DEBUG, "A background action has failed", failure);
            }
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

    /// If the callback of a failed stage throws, its exception is attached to the stage's failure as
    /// a suppressed one.
    private static boolean isBug(Throwable failure) {
        if (Arrays.stream(failure.getSuppressed()).anyMatch(Background::isBug)) {
            return true;
        }
        if (failure instanceof CompletionException && failure.getCause() != null) {
            return isBug(failure.getCause());
        }
        return failure instanceof Error
                || (failure instanceof RuntimeException
                        && PACKAGES_OF_BUGS.contains(failure.getClass().getPackageName()));
    }
}
