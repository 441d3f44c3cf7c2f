package io.althing.node.environment;

/// A clock that never goes back, like [System#nanoTime]. Only the difference between two readings
/// is meaningful.
public interface MonotonicClock {
    long nanoTime();
}
