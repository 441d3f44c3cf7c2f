package io.althing.node.runtime;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.node.Outcome;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Ensures that each request gets exactly one reply, although the threads of a member that stops
/// drop their waiting tasks. Thread-safe.
final class PendingReplies {
    /// For each open request, the action that reports the stop. The order is fixed for the simulator.
    @GuardedBy("this")
    private final Set<Runnable> open = new LinkedHashSet<>();

    @GuardedBy("this")
    private boolean isStopped;

    /// Starts a request, unless the member has stopped.
    ///
    /// @param ifStopped supplies the reply if the member stops before the request has a result
    <T> void start(Consumer<T> reply, Supplier<T> ifStopped, Consumer<Consumer<T>> request) {
        Runnable reportStop = () -> reply.accept(ifStopped.get());
        if (!add(reportStop)) {
            reportStop.run();
            return;
        }
        try {
            request.accept(result -> {
                if (remove(reportStop)) {
                    reply.accept(result);
                }
            });
        } catch (RuntimeException e) {
            remove(reportStop);
            throw e;
        }
    }

    <T> void start(Consumer<Outcome<T>> reply, Consumer<Consumer<Outcome<T>>> request) {
        start(reply, () -> new Outcome.Unavailable<>(Outcome.Reason.STOPPED, false), request);
    }

    private synchronized boolean add(Runnable reportStop) {
        return !isStopped && open.add(reportStop);
    }

    private synchronized boolean remove(Runnable reportStop) {
        return open.remove(reportStop);
    }

    void stop() {
        List<Runnable> unanswered;
        synchronized (this) {
            isStopped = true;
            unanswered = List.copyOf(open);
            open.clear();
        }
        unanswered.forEach(Runnable::run);
    }
}
