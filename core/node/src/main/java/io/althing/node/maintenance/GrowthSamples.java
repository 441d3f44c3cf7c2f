package io.althing.node.maintenance;

import java.time.Duration;
import java.util.ArrayDeque;

/// Estimates the lasting growth of a size from samples at a fixed interval. Not thread-safe.
///
/// A line through the samples would mistake a single import for growth, and also the history that
/// builds up between two compactions. So this class divides the latest samples into four parts, and
/// takes the lowest size of each part. The growth is the smallest rise from one part to the next.
/// A burst that is shorter than one part leaves at least one rise at zero. So does a size that
/// falls back to the same level in each part.
final class GrowthSamples {
    static final Duration INTERVAL = Duration.ofMinutes(1);

    private static final int PARTS = 4;

    private final int samplesPerPart;
    private final ArrayDeque<Long> samples = new ArrayDeque<>();

    GrowthSamples(Duration part) {
        this.samplesPerPart = (int) part.dividedBy(INTERVAL);
    }

    void add(long bytes) {
        samples.add(bytes);
        if (samples.size() > PARTS * samplesPerPart) {
            samples.remove();
        }
    }

    /// Returns the lasting growth, or 0 if there is none or there are too few samples.
    double bytesPerSecond() {
        if (samples.size() < PARTS * samplesPerPart) {
            return 0;
        }
        long rise = Long.MAX_VALUE;
        for (int part = 1; part < PARTS; part++) {
            rise = Math.min(rise, lowest(part) - lowest(part - 1));
        }
        return (double) Math.max(0, rise) / (samplesPerPart * INTERVAL.toSeconds());
    }

    private long lowest(int part) {
        return samples.stream()
                .skip((long) part * samplesPerPart)
                .limit(samplesPerPart)
                .min(Long::compare)
                .orElseThrow();
    }
}
