package io.althing.api.mapping;

import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Observes and classifies the failures of futures whose result no caller waits for. A future
/// stores the exception of its callback, so a bug in a callback would otherwise leave no trace.
public final class StageFailures {
    private static final System.Logger LOG = System.getLogger(StageFailures.class.getName());
    private static final Set<String> PACKAGES_OF_BUGS = Set.of("java.lang", "java.util");

    private StageFailures() {}

    /// Logs the failure of the last stage of a chain. A failure that indicates a bug, such as a
    /// `NullPointerException`, is a warning. Others, such as a rejected request, have level DEBUG.
    public static void logFailure(CompletionStage<?> stage) {
        watch(stage, failure -> {
            Level level = isBug(failure, exception -> false) ? Level.WARNING : Level.DEBUG;
            LOG.log(level, "A background action has failed", failure);
        });
    }

    /// Passes the failure of the last stage of a chain to `log`.
    @SuppressWarnings("FutureReturnValueIgnored") // The failure of the returned stage has been logged.
    public static void watch(CompletionStage<?> stage, Consumer<Throwable> log) {
        stage.whenComplete((result, failure) -> {
            if (failure != null) {
                log.accept(failure);
            }
        });
    }

    /// Returns whether a failure indicates a bug. Suppressed exceptions count too: if the callback
    /// of a failed stage throws, its exception is attached to the stage's failure as one.
    ///
    /// @param isExpected selects the runtime exceptions of the JDK that are normal for the caller
    public static boolean isBug(Throwable failure, Predicate<Throwable> isExpected) {
        if (Arrays.stream(failure.getSuppressed()).anyMatch(each -> isBug(each, isExpected))) {
            return true;
        }
        if (failure instanceof CompletionException && failure.getCause() != null) {
            return isBug(failure.getCause(), isExpected);
        }
        return failure instanceof Error
                || (failure instanceof RuntimeException
                        && !isExpected.test(failure)
                        && PACKAGES_OF_BUGS.contains(failure.getClass().getPackageName()));
    }

    /// Returns the exception that a stage has thrown, without the wrapper that later stages add.
    public static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null
                ? cause(failure.getCause())
                : failure;
    }

    /// Completes a future with the result of another stage: its failure, or else its value.
    public static <T> void forward(CompletableFuture<T> future, @Nullable T value, @Nullable Throwable failure) {
        if (failure == null) {
            future.complete(value);
        } else {
            future.completeExceptionally(failure);
        }
    }
}
