package io.althing.agent;

import io.althing.store.data.Limit;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Ends a transfer to or from a client that stalls. Blocking writes have no timeout of their own, but an
/// interrupt closes the socket that a virtual thread waits for.
final class TransferDeadline {
    @Limit(
            of = "time for a request to an agent, or its response, to be transferred",
            beyond = "the connection is closed")
    static final Duration TIME_MAX = Duration.ofSeconds(30);

    interface Transfer<T> {
        T run() throws IOException;
    }

    private TransferDeadline() {}

    /// Runs a transfer on the current thread, which must be a virtual one.
    ///
    /// @throws IOException also if the time has run out
    static <T> T within(Duration time, Transfer<T> transfer) throws IOException {
        Thread thread = Thread.currentThread();
        var isLate = new CompletableFuture<Boolean>().completeOnTimeout(true, time.toMillis(), TimeUnit.MILLISECONDS);
        isLate.thenAccept(late -> {
            if (late) {
                thread.interrupt();
            }
        });
        try {
            return transfer.run();
        } finally {
            isLate.complete(false);
        }
    }
}
