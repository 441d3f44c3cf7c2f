package io.althing.platform.waiting;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.platform.concurrent.Background;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Keeps clients away from a member until the work of its start has finished, such as turning
/// authentication on. A gate is open unless the server [holds](#hold) it. Thread-safe.
///
/// While the gate is closed, the protocols' own ports accept no connections, gRPC calls wait for a
/// few seconds and then fail, HTTP routes respond with 503, and the member is not ready.
public final class ClientGate {
    @GuardedBy("this")
    private final List<String> reasons = new ArrayList<>();

    @GuardedBy("this")
    private final Set<CompletableFuture<Void>> waiters = Collections.newSetFromMap(new IdentityHashMap<>());

    private volatile String whyClosed = "";

    /// Closes the gate until a future has completed. If the future fails, the gate stays closed.
    /// Call this method before the ports open.
    ///
    /// @param reason tells refused clients what the member is waiting for
    public void hold(String reason, CompletableFuture<?> until) {
        synchronized (this) {
            reasons.add(reason);
            whyClosed = reasons.getFirst();
        }
        Background.logFailure(until.thenRun(() -> release(reason)));
    }

    private void release(String reason) {
        List<CompletableFuture<Void>> woken;
        synchronized (this) {
            reasons.remove(reason);
            whyClosed = reasons.isEmpty() ? "" : reasons.getFirst();
            woken = reasons.isEmpty() ? List.copyOf(waiters) : List.of();
        }
        woken.forEach(waiter -> waiter.complete(null));
    }

    public boolean isOpen() {
        return whyClosed.isEmpty();
    }

    /// Returns what the member is waiting for, or an empty string if the gate is open.
    public String whyClosed() {
        return whyClosed;
    }

    /// Returns a future that completes when the gate is open.
    public CompletableFuture<Void> opened() {
        var waiter = new CompletableFuture<Void>();
        synchronized (this) {
            if (reasons.isEmpty()) {
                return CompletableFuture.completedFuture(null);
            }
            waiters.add(waiter);
        }
        Background.logFailure(waiter.thenRun(() -> forget(waiter)));
        return waiter;
    }

    /// Returns a future that completes when the gate is open, or when the timeout has passed. The
    /// caller then checks [#whyClosed].
    public CompletableFuture<Void> openedOrAfter(Duration timeout) {
        return opened().completeOnTimeout(null, timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    @SuppressWarnings("CollectionUndefinedEquality") // the set compares by identity
    private synchronized void forget(CompletableFuture<Void> waiter) {
        waiters.remove(waiter);
    }
}
