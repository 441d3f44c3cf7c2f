package io.althing.client.id;

/// A worker number that is exclusive for a range of times. That makes it safe to assign the number
/// to another process: its ids start after the end of the previous range, whatever the clocks show.
public interface WorkerNumber {
    long number();

    /// Returns the first time that ids may carry, in ms since 1970. A previous worker may have used
    /// earlier times.
    long firstMillis();

    /// Returns the end of the valid times, exclusive, in ms since 1970. It moves forward as the
    /// number is renewed.
    long endMillis();

    /// A manually assigned number. Two processes with the same number make the same ids, and so may
    /// a process that restarts after its clock was set back.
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
