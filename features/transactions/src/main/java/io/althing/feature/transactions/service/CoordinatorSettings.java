package io.althing.feature.transactions.service;

import java.time.Duration;

/// What an operator has set for the background work of transactions.
///
/// @param callsPerSecond how many calls one participant gets in a second, at least 1. Further ones stay due
/// @param keepEnded how long a transaction that is over can be read
/// @param undoLogPeriod the time between two runs of [UndoLogDeletion]
public record CoordinatorSettings(int callsPerSecond, Duration keepEnded, Duration undoLogPeriod) {
    public static final CoordinatorSettings DEFAULT = new CoordinatorSettings(10_000, Duration.ofHours(24));

    /// Deletes undo logs once a day.
    public CoordinatorSettings(int callsPerSecond, Duration keepEnded) {
        this(callsPerSecond, keepEnded, Duration.ofDays(1));
    }
}
