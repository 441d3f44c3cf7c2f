package io.althing.store.data;

/// The part of the cluster's time that decides whether a token or a report has expired.
public interface ExpiryTime {
    /// Returns the date, in milliseconds since 1970.
    long dateMillis();

    /// Returns whether a period is over whose end was published as a date, such as the life of a
    /// token. That date must have come, and the length of the period must have provably passed.
    boolean hasEnded(long timestampMillis, long endDateMillis);
}
