package io.althing.backup;

import java.time.Duration;

/// Says how often backups are made, and how long they are kept.
///
/// @param interval the time between two log segments. It is the most data that is lost if the whole
///     cluster is lost
/// @param fullInterval the time between two full backups. It limits how much log a restore must
///     replay
/// @param retention how far back in time a restore is possible; zero to keep everything
public record BackupPolicy(Duration interval, Duration fullInterval, Duration retention) {}
