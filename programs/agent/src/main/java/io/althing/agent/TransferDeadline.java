package io.althing.agent;

import io.althing.platform.concurrent.Background;
import io.althing.store.data.Limit;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Aborts a read or write when the client stalls. Blocking writes have no timeout of their own.
/// This class interrupts the thread instead, which closes the socket if the thread is virtual.
public final class TransferDeadline {
    @Limit(
            of = "time for a request to an agent, or its response, to be transferred",
            per = Limit.Per.REQUEST,
            beyond = "the connection is closed")
    public static final Duration TIME_MAX = Duration.ofSeconds(30);

    public interface Transfer<T> {
        T run() throws IOException;
    }

    private TransferDeadline() {}

    /// Runs a transfer with a deadline on the current thread, which must be a virtual thread.
    ///
    /// @throws IOException if the transfer fails or the deadline passes
    public static <T> T within(Duration time, Transfer<T> transfer) throws IOException {
        Thread thread = Thread.currentThread();
        var isLate = new CompletableFuture<Boolean>().completeOnTimeout(true, time.toMillis(), TimeUnit.MILLISECONDS);
        Background.logFailure(isLate.thenAccept(late -> {
            if (late) {
                thread.interrupt();
            }
        }));
        try {
            return transfer.run();
        } finally {
            isLate.complete(false);
        }
    }
}
