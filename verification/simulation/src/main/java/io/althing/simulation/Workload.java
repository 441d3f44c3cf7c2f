package io.althing.simulation;

import io.althing.simulation.cluster.SimMember;
import org.jspecify.annotations.Nullable;

/// The simulated clients of one feature in one run, and the check of what they have seen.
public interface Workload extends SimMember.Provider {
    /// Schedules the first requests. The members have started, and no time has passed.
    void start();

    /// Begins the end of the run: all faults are healed, and the recorder is closed.
    default void calm() {}

    /// Returns whether all its work is done. This is called after each event that follows [#calm].
    default boolean isOver() {
        return true;
    }

    /// Returns the simulated time that its end may take, if that is more than two minutes.
    default long endNanos() {
        return 0;
    }

    /// Checks the history after the run, and returns the number of facts that it has checked.
    ///
    /// @throws AssertionError if a guarantee is violated
    default long check() {
        return 0;
    }

    /// Returns the number of its operations besides the calls that the recorder counts.
    default long requests() {
        return 0;
    }

    @Override
    default <T> @Nullable T provide(Class<T> type, SimMember member) {
        return null;
    }
}
