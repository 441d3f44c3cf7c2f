package io.althing.feature.config.service;

import java.time.Duration;

/// The times of the configuration's background work. The simulator has shorter ones.
///
/// @param keyRotation from one look at all data keys to the next: master keys change without notice
/// @param reportLeaseUsed how long reports of sent releases get the same lease
/// @param reportLeaseTtl longer than that and the time between two reads of a client together
public record ConfigPeriods(Duration keyRotation, Duration reportLeaseUsed, Duration reportLeaseTtl) {
    public static final ConfigPeriods DEFAULT =
            new ConfigPeriods(Duration.ofMinutes(1), Duration.ofMinutes(7), Duration.ofMinutes(15));
}
