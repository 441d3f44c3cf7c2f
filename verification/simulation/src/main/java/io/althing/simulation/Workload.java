package io.althing.simulation;

import io.althing.simulation.cluster.SimMember;
import org.jspecify.annotations.Nullable;

/// Simulates the clients of one feature during one run, and checks the responses that they
/// received.
public interface Workload extends SimMember.Provider {
    /// Schedules the first requests. This is called after the members have started, before any
    /// simulated time has passed.
    void start();

    /// Notifies the workload that the run is ending: all faults are healed, and the request
    /// recorder is closed.
    default void calm() {}

    /// Returns whether the workload has finished all its work. This is called after each event that
    /// follows [#calm].
    default boolean isOver() {
        return true;
    }

    /// Returns how much simulated time the workload may need after [#calm] to finish. The simulator
    /// always allows at least two minutes.
    default long endNanos() {
        return 0;
    }

    /// Checks the history after the run, and returns the number of facts that it has checked.
    ///
    /// @throws AssertionError if a guarantee is violated
    default long check() {
        return 0;
    }

    /// Returns the number of operations that the workload ran in addition to the calls that the
    /// request recorder counts.
    default long requests() {
        return 0;
    }

    @Override
    default <T> @Nullable T provide(Class<T> type, SimMember member) {
        return null;
    }
}
