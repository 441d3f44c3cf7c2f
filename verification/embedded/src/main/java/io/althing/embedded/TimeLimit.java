package io.althing.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Limits the time of a call that has no limit of its own, such as a request to a container engine.
/// The call runs on another thread, because an interrupt does not end a read from a socket.
final class TimeLimit {
    private TimeLimit() {}

    /// Returns the result of a call, or throws its exception.
    ///
    /// @param what completes the message "cannot ...", such as `start member 0`
    /// @throws IllegalStateException if the call has not returned in time. The cause shows where it waits
    static <T> T call(String what, int seconds, Callable<T> call) {
        FutureTask<T> task = new FutureTask<>(call);
        Thread thread = new Thread(task, "althing-embedded: " + what);
        thread.setDaemon(true);
        thread.start();
        try {
            return task.get(seconds, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            e.setStackTrace(thread.getStackTrace());
            throw new IllegalStateException(
                    "cannot " + what + " within " + seconds + " s. Check the load of the machine. With containers,"
                            + " also check that the engine responds, and pull the image before the tests",
                    e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        } catch (ExecutionException e) {
            throw unchecked(what, e.getCause());
        } finally {
            task.cancel(true);
        }
    }

    private static RuntimeException unchecked(String what, Throwable cause) {
        if (cause instanceof Error) {
            throw (Error) cause;
        }
        if (cause instanceof IOException) {
            return new UncheckedIOException("cannot " + what + ": " + cause.getMessage(), (IOException) cause);
        }
        return cause instanceof RuntimeException
                ? (RuntimeException) cause
                : new IllegalStateException("cannot " + what, cause);
    }

    static IllegalStateException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new IllegalStateException("interrupted while waiting for the cluster", cause);
    }
}
