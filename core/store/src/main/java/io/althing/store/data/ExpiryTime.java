package io.althing.store.data;

/// The current time of the cluster, with only the methods that a check for expiry needs. Tokens and
/// the reports of standbys use it. [io.althing.store.module.ClusterTime] implements it.
public interface ExpiryTime {
    /// Returns the date, in milliseconds since 1970.
    long dateMillis();

    /// Returns whether a period is over whose end was published as a date, such as the life of a
    /// token. That date must have come, and the length of the period must have provably passed.
    boolean hasEnded(long timestampMillis, long endDateMillis);
}
