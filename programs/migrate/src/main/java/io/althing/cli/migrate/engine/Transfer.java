package io.althing.cli.migrate.engine;

import io.althing.api.v1.Migration;
import java.io.IOException;
import java.time.Duration;

/// Copies one kind of data, and performs the steps of a switch and a rollback for it. The
/// [Follower] decides when each method is called. There are two implementations:
///
/// - [Replication] copies keys, znodes and configuration in one direction at a time. Only one side
///   accepts writes.
/// - `ServiceTransfer` copies the registrations of services in both directions at once. Both sides
///   always accept writes.
public interface Transfer extends AutoCloseable {
    /// What the state machine must know about the source.
    ///
    /// @param isClosable whether clients must stop writing to the source for a switch
    /// @param isSlow whether a few hundred changes can take seconds to copy
    /// @param settleTime how long the source must be without writes before a switch
    record Traits(boolean isClosable, boolean isSlow, Duration settleTime) {}

    /// The outcome of a step.
    ///
    /// @param obstacle why the migration must stop, or cannot switch; usually empty
    /// @param changes how many changes were found
    /// @param isComplete whether nothing is left to copy or to compare
    /// @param behind how far the source's number must still be raised
    record Outcome(String obstacle, int changes, boolean isComplete, long behind) {
        public static final Outcome DONE = of("");

        public static Outcome of(String obstacle) {
            return new Outcome(obstacle, 0, true, 0);
        }
    }

    /// The purpose of a round of copying.
    enum Round {
        ROUTINE,
        APPROACH,
        /// No client should write any more. Only writes of clients count as changes.
        LAST
    }

    Traits traits();

    /// Returns an empty string if both sides continue the history that the migration has seen.
    /// Otherwise it says which side does not.
    default String checkHistory() throws IOException {
        return "";
    }

    /// Opens the source before the switch, and keeps it closed after the switch. Returns false if
    /// only [#catchUp] can find out what has changed.
    default boolean settleSource() throws IOException {
        return true;
    }

    default void catchUp() throws IOException {}

    Outcome copy(Round round) throws IOException;

    /// Returns why a switch cannot begin, or an empty string.
    String prepareSwitch() throws IOException;

    /// Records the phase `SWITCHING`, and closes the source if that is possible.
    void closeSource() throws IOException;

    /// Records the phase `SWITCHED`, after the last change of the source is copied.
    void openCluster() throws IOException;

    /// Records the phase `FOLLOWING`, after the last change of the cluster is copied.
    void returnToSource() throws IOException;

    /// Is called after a failure of a step.
    default void failed(Exception failure) {}

    /// Is called when another follower has taken over.
    default void replacedBy(Migration current) throws IOException {}

    /// Removes what the migration has created for its own use, after it is finished.
    void leave() throws IOException;

    @Override
    default void close() {}
}
