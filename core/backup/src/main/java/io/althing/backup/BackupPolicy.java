package io.althing.backup;

import java.time.Duration;

/// How often a backup is made, and how long it is kept.
///
/// @param interval between log segments; the maximum data loss if the whole cluster is lost
/// @param fullInterval between full backups; limits the log that a restore replays
/// @param retention how far back a restore is possible; zero to keep everything
public record BackupPolicy(Duration interval, Duration fullInterval, Duration retention) {}
