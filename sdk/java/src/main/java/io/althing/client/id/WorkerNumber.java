package io.althing.client.id;

/// A worker number for [Snowflakes] that one process owns for a range of timestamps. The number can
/// safely pass to another process, because that process uses only timestamps after the previous
/// range, whatever the clocks show.
public interface WorkerNumber {
    long number();

    /// Returns the first time that ids may carry, in ms since 1970. A previous worker may have used
    /// earlier times.
    long firstMillis();

    /// Returns the end of the valid times, exclusive, in ms since 1970. It moves forward as the
    /// number is renewed.
    long endMillis();

    /// Returns a manually assigned number that never expires. Two processes with the same number
    /// can generate duplicate ids. So can one process that restarts after its clock was set back.
    static WorkerNumber fixed(long number) {
        return new WorkerNumber() {
            @Override
            public long number() {
                return number;
            }

            @Override
            public long firstMillis() {
                return Long.MIN_VALUE;
            }

            @Override
            public long endMillis() {
                return Long.MAX_VALUE;
            }
        };
    }
}
