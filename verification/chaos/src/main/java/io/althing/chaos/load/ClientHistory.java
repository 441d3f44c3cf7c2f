package io.althing.chaos.load;

import java.util.stream.Stream;

/// All calls and responses between two pauses of the clients. Each history is checked separately,
/// so that a long run fits into memory.
public interface ClientHistory {
    /// The number of checks that were made, and the number that were abandoned because their search
    /// was too large.
    record CheckCounts(long checks, long undecided) {}

    /// Checks the history, and returns the number of checks.
    ///
    /// @throws AssertionError if the responses contradict each other or the log
    CheckCounts check();

    /// Returns the whole history as lines of text, for analyzing a failure. Empty if the load keeps none.
    default Stream<String> lines() {
        return Stream.empty();
    }
}
