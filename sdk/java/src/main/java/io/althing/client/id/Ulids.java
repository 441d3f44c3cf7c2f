package io.althing.client.id;

import java.security.SecureRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/// Generates strictly increasing ULIDs. Within one millisecond, and while the clock is behind, each
/// ULID is the previous one plus one. Thread-safe.
public final class Ulids {
    private static final int TIME_SHIFT = 16;

    private final LongSupplier clockMillis;
    private final RandomGenerator random;
    private final AtomicReference<Ulid> last = new AtomicReference<>(new Ulid(0, 0));

    public Ulids() {
        this(System::currentTimeMillis, new SecureRandom());
    }

    Ulids(LongSupplier clockMillis, RandomGenerator random) {
        this.clockMillis = clockMillis;
        this.random = random;
    }

    /// Returns a ULID that is greater than all earlier ULIDs of this generator.
    public Ulid next() {
        // Draw the upper 16 random bits from the lower half of their range, so that later increments cannot
        // overflow into the time.
        long high = clockMillis.getAsLong() << TIME_SHIFT | random.nextInt(1 << TIME_SHIFT - 1);
        Ulid fresh = new Ulid(high, random.nextLong());
        return last.updateAndGet(
                previous -> fresh.high() >>> TIME_SHIFT > previous.high() >>> TIME_SHIFT ? fresh : previous.plusOne());
    }
}
