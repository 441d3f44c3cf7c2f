package io.althing.bench.watch;

import io.althing.bench.client.AsyncFailures;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/// Counts expected events that have not arrived.
final class PendingEvents {
    private final AtomicLong events = new AtomicLong();
    private final CompletableFuture<Void> none = new CompletableFuture<>();
    private volatile boolean isAllDue;

    /// Adds to the number of expected events. Some of these events may have arrived already.
    void expect(int more) {
        events.addAndGet(more);
    }

    void received() {
        if (events.decrementAndGet() == 0 && isAllDue) {
            none.complete(null);
        }
    }

    /// Waits until all expected events have arrived. [#expect] must not be called afterwards.
    void awaitNone(AsyncFailures asyncFailures) throws IOException {
        isAllDue = true;
        if (events.get() == 0) {
            none.complete(null);
        }
        asyncFailures.await(none, () -> events + " events are missing");
    }
}
