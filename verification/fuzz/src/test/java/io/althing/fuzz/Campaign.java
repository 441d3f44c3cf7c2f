package io.althing.fuzz;

import java.time.Duration;
import java.util.stream.LongStream;

/// How much a fuzzer tries: a few fixed seeds in the suite, and new ones until the time is over under
/// `./althing fuzz`.
public final class Campaign {
    private Campaign() {}

    /// Returns the seeds to try, one after the other. A failure must name its seed, which `--seed`
    /// then tries first.
    ///
    /// @param inSuite how many seeds the suite tries
    public static Iterable<Long> seeds(int inSuite) {
        long first = Long.getLong("althing.fuzz.seed", 1);
        Long minutes = Long.getLong("althing.fuzz.minutes");
        if (minutes == null) {
            return LongStream.range(first, first + inSuite)::iterator;
        }
        long endNanos = System.nanoTime() + Duration.ofMinutes(minutes).toNanos();
        return LongStream.iterate(first, seed -> seed == first || System.nanoTime() - endNanos < 0, seed -> seed + 1)
                ::iterator;
    }
}
