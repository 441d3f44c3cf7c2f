package io.althing.fuzz;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/// How much a fuzzer tries: a few fixed seeds in the suite, and new ones until the time is over under
/// `./althing fuzz`.
public final class Campaign {
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(15);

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
        long startNanos = System.nanoTime();
        var reported = new AtomicLong();
        LongPredicate isInTime = seed -> {
            Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
            long reports = elapsed.dividedBy(PROGRESS_INTERVAL);
            if (reported.getAndSet(reports) < reports) {
                System.out.printf(
                        "%d:%02d of %d min, %d seeds done%n",
                        elapsed.toMinutes(), elapsed.toSecondsPart(), minutes, seed - first);
            }
            boolean isOver = seed > first && elapsed.toMinutes() >= minutes;
            if (isOver) {
                System.out.println((seed - first) + " seeds tried");
            }
            return !isOver;
        };
        return LongStream.iterate(first, isInTime, seed -> seed + 1)::iterator;
    }
}
