package io.althing.chaos.load;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A set of clients that send requests during a chaos run, and record the responses so that they
/// can be checked.
public interface ClientLoad extends AutoCloseable {
    /// Starts the clients; the cluster must be new.
    void start();

    /// Resumes the clients after a pause.
    void resume();

    /// Returns whether the clients should now pause, so that their history can be checked: by default, each minute.
    ///
    /// @param workedNanos the time since the last pause
    default boolean isPauseDue(long workedNanos) {
        return workedNanos > 60_000_000_000L;
    }

    /// Pauses all clients, and returns their history since the previous pause. All members must be
    /// serving.
    ///
    /// @throws AssertionError if the clients do not stop in time
    ClientHistory quiesce();

    /// Returns an unexpected failure of a client, or null if there was none. Clients that run on
    /// the recorder of the [AvailabilityProbe] report their failures there instead.
    default @Nullable Throwable failure() {
        return null;
    }

    /// Returns the number of checks that were made while the clients worked, in addition to those
    /// of the histories.
    default long checkedEvents() {
        return 0;
    }

    /// Returns the statistics of all checked histories, for the report.
    List<Statistic> figures();

    @Override
    void close();
}
