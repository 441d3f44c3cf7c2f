package io.althing.chaos.cluster;

/// Describes how the proxy treats the bytes that one member sends to another.
///
/// @param jitterNanos the largest random addition to the delay; the bytes stay in order
/// @param flipped the fraction of chunks in which a bit is flipped
/// @param broken the fraction of chunks that are cut off in the middle, which also closes the
///     connection
public record NetworkConditions(Delivery delivery, long delayNanos, long jitterNanos, double flipped, double broken) {
    public static final NetworkConditions NORMAL = new NetworkConditions(Delivery.OPEN, 0, 0, 0, 0);

    /// Bytes are accepted but never arrive, as on a link that is broken in one direction.
    public static final NetworkConditions LOST = new NetworkConditions(Delivery.LOST, 0, 0, 0, 0);

    /// Existing connections are closed and new ones are refused, as if the host were unreachable.
    public static final NetworkConditions REFUSED = new NetworkConditions(Delivery.REFUSED, 0, 0, 0, 0);

    /// Bytes are held back until the conditions change, as on a clogged link. None are lost.
    public static final NetworkConditions STALLED = new NetworkConditions(Delivery.STALLED, 0, 0, 0, 0);

    /// Says whether bytes are delivered, dropped, refused or held back.
    public enum Delivery {
        OPEN,
        LOST,
        REFUSED,
        STALLED
    }

    public static NetworkConditions delayed(long delayNanos, long jitterNanos) {
        return new NetworkConditions(Delivery.OPEN, delayNanos, jitterNanos, 0, 0);
    }

    public static NetworkConditions flipping(double share) {
        return new NetworkConditions(Delivery.OPEN, 0, 0, share, 0);
    }

    public static NetworkConditions breaking(double share) {
        return new NetworkConditions(Delivery.OPEN, 0, 0, 0, share);
    }
}
