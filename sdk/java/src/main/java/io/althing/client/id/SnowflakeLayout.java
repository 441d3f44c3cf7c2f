package io.althing.client.id;

import java.time.Duration;
import java.time.Instant;

/// The layout of the 63 bits of a Snowflake id: the time first, so that ids are sorted by it, then
/// the worker number, then a sequence within one unit of time.
///
/// | bits of time, worker, sequence | range | workers | ids per second and worker |
/// |---|---|---|---|
/// | 41, 10, 12 of 1 ms (the default, as at Twitter) | 69 years | 1,024 | 4,096,000 |
/// | 39, 16, 8 of 10 ms (as Sonyflake) | 174 years | 65,536 | 25,600 |
///
/// All generators for the same table must use the same layout.
///
/// @param unit of the time
/// @param epoch the moment at which the time is 0
public record SnowflakeLayout(int timeBits, int workerBits, int sequenceBits, Duration unit, Instant epoch) {
    private static final int BITS = 63;
    private static final Instant EPOCH = Instant.parse("2025-01-01T00:00:00Z");

    public SnowflakeLayout {
        if (timeBits < 1 || workerBits < 0 || sequenceBits < 1 || timeBits + workerBits + sequenceBits != BITS) {
            throw new IllegalArgumentException("time, worker and sequence must have 63 bits together, not " + timeBits
                    + " + " + workerBits + " + " + sequenceBits);
        }
        if (unit.toMillis() < 1) {
            throw new IllegalArgumentException("the unit of time must be at least 1 ms, not " + unit);
        }
    }

    /// Returns the default layout: 41 bits for the milliseconds since the start of 2025 (UTC), 10
    /// bits for the worker and 12 bits for the sequence.
    public static SnowflakeLayout defaults() {
        return new SnowflakeLayout(41, 10, 12, Duration.ofMillis(1), EPOCH);
    }

    /// Returns the largest possible worker number.
    public long workerMax() {
        return (1L << workerBits) - 1;
    }

    /// Returns the parts of an id.
    ///
    /// @throws IllegalArgumentException for a negative id, which is invalid in every layout
    public SnowflakeId decode(long id) {
        if (id < 0) {
            throw new IllegalArgumentException("not a Snowflake id: " + id);
        }
        long sequence = id & ((1L << sequenceBits) - 1);
        long worker = id >>> sequenceBits & workerMax();
        return new SnowflakeId(
                id, epoch.plusMillis((id >>> sequenceBits + workerBits) * unit.toMillis()), worker, sequence);
    }

    /// Returns the smallest id for a time, to use as a bound in range queries.
    public long smallestAt(Instant time) {
        return units(time.toEpochMilli()) << sequenceBits + workerBits;
    }

    /// Builds an id by inserting the worker number between time and sequence.
    ///
    /// @param ticks the time in the high bits and the sequence in the low bits
    long compose(long ticks, long worker) {
        long sequence = ticks & ((1L << sequenceBits) - 1);
        return (ticks >>> sequenceBits << workerBits | worker) << sequenceBits | sequence;
    }

    long units(long epochMillis) {
        return Math.floorDiv(epochMillis - epoch.toEpochMilli(), unit.toMillis());
    }

    long unitsMax() {
        return (1L << timeBits) - 1;
    }
}
