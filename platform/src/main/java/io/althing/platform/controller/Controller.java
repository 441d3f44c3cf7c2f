package io.althing.platform.controller;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// A background task of a feature, in the style of a Kubernetes controller. Each call of
/// [#reconcile], called a pass, compares the current state with the desired state and acts on the
/// difference. A pass must therefore be safe to run at any time, and must not rely on seeing each
/// individual change.
///
/// A pass runs:
///
/// - when the controller starts;
/// - after a change in a range that the controller watches;
/// - after [ControllerContext#wake];
/// - when the delay that the previous pass returned has elapsed.
///
/// Passes never overlap. All methods run on the scheduler of the [ControllerContext], so they need
/// no locks, and must not block. A controller at the leader is created anew for each term, so it
/// must store in the replicated state whatever the next leader needs.
public interface Controller {
    /// The delay that means: do not run again until something wakes the controller.
    long IDLE = Long.MAX_VALUE;

    /// Returns the number of milliseconds until there is work, judged by this member's local state.
    /// A result of 0 or less starts a pass now; [#IDLE] waits for the next wake-up.
    ///
    /// This method runs at every wake-up, so it must be cheap. Override it to avoid needless
    /// passes, each of which may have to confirm leadership with a majority.
    ///
    /// @param nowMillis the cluster's time
    default long waitMillis(long nowMillis) {
        return 0;
    }

    /// Runs one pass, which should do a bounded amount of work. If the pass fails, it is retried
    /// after 250 ms. That delay doubles with each further failure, up to 10 s.
    ///
    /// @param nowMillis the cluster's time, taken before leadership was confirmed
    /// @return the maximum number of milliseconds until the next pass, or [#IDLE]
    CompletionStage<Long> reconcile(long nowMillis);

    /// Releases the controller's resources when its term is over or the member stops. No task of
    /// its context runs afterwards.
    default void close() {}

    /// Returns a completed result for [#reconcile], with the next pass in `millis` milliseconds.
    static CompletionStage<Long> next(long millis) {
        return CompletableFuture.completedFuture(millis);
    }

    /// Returns the milliseconds from `nowMillis` until `dueMillis`, or [#IDLE] if `dueMillis` is
    /// [Long#MAX_VALUE].
    static long until(long dueMillis, long nowMillis) {
        return dueMillis == Long.MAX_VALUE ? IDLE : dueMillis - nowMillis;
    }
}
