package io.althing.feature.config.service;

import java.time.Duration;

/// The intervals of the configuration's background work. The simulator uses shorter ones.
///
/// @param keyRotation the time between two checks of all data keys; polling is needed because
///     master keys change without notice
/// @param reportLeaseUsed how long new reports of sent releases are attached to the same lease
/// @param reportLeaseTtl the TTL of that lease; it must exceed `reportLeaseUsed` plus the time
///     between two reads of a client
public record ConfigPeriods(Duration keyRotation, Duration reportLeaseUsed, Duration reportLeaseTtl) {
    public static final ConfigPeriods DEFAULT =
            new ConfigPeriods(Duration.ofMinutes(1), Duration.ofMinutes(7), Duration.ofMinutes(15));
}
