package io.althing.feature.transactions.service;

import java.time.Duration;

/// The settings for the background work of the transaction coordinator.
///
/// @param callsPerSecond the maximum number of calls to one participant in a second, at least 1.
///     Further calls wait
/// @param keepEnded how long a finished transaction can still be read
/// @param undoLogPeriod the time between two runs of [UndoLogDeletion]
public record CoordinatorSettings(int callsPerSecond, Duration keepEnded, Duration undoLogPeriod) {
    public static final CoordinatorSettings DEFAULT = new CoordinatorSettings(10_000, Duration.ofHours(24));

    /// Creates settings with which undo logs are deleted once a day.
    public CoordinatorSettings(int callsPerSecond, Duration keepEnded) {
        this(callsPerSecond, keepEnded, Duration.ofDays(1));
    }
}
