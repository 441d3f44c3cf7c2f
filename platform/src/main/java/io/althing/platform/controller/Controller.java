package io.althing.platform.controller;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Background work of a feature. A controller is level-triggered: each pass compares the state with
/// what should be and acts on the difference, so a pass may come at any time and none is needed twice.
///
/// Passes do not overlap. One follows the start, a change in a watched range, [ControllerContext#wake],
/// and the time that the last one asked for. All methods run on the scheduler of the context, need no
/// locks, and must not block. An object serves one term, and keeps nothing that the next leader needs.
public interface Controller {
    /// As a number of milliseconds: until something wakes the controller.
    long IDLE = Long.MAX_VALUE;

    /// Returns in how many milliseconds there is work, by this member's own state: 0 or less for a pass
    /// now, or [#IDLE]. It runs at each wake-up and spares a pass its confirmation, so it must be cheap.
    ///
    /// @param nowMillis the cluster's time
    default long waitMillis(long nowMillis) {
        return 0;
    }

    /// Does a bounded amount of work.
    ///
    /// @param nowMillis the cluster's time before leadership was confirmed
    /// @return after how many milliseconds the next pass follows at the latest, or [#IDLE]. After a failure
    ///     it follows in 250 ms, and twice as late each time, up to 10 s
    CompletionStage<Long> reconcile(long nowMillis);

    /// Releases what the controller holds, because its term is over or the member stops. No task of its
    /// context runs afterwards.
    default void close() {}

    /// Returns the result of a pass that has nothing to wait for.
    static CompletionStage<Long> next(long millis) {
        return CompletableFuture.completedFuture(millis);
    }

    /// Returns the milliseconds until a time, or [#IDLE] for [Long#MAX_VALUE].
    static long until(long dueMillis, long nowMillis) {
        return dueMillis == Long.MAX_VALUE ? IDLE : dueMillis - nowMillis;
    }
}
