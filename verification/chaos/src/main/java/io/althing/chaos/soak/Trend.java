package io.althing.chaos.soak;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Decides whether a series of samples gets steadily worse.
///
/// 1. The first half of the run is ignored, because caches fill and retentions begin to act then.
/// 2. The rest is divided into four windows. The *level* of a window is the value that its best
///    quarter of samples reaches. So spikes, the teeth of a saw, and the terms in which a member
///    leads do not count.
/// 3. The growth is the difference between the last level and the first. The largest step between
///    two levels is subtracted, up to three times the tolerance. A single step is usually a pool
///    that has started, or other work on the machine. A leak causes a step in each window.
///
/// @param levels the level of each window
/// @param growth by how much the series has become worse, without the step that is subtracted
record Trend(List<Double> levels, double growth, double tolerance) {
    static final double WARM_UP_SHARE = 0.5;

    private static final int WINDOWS = 4;
    private static final int WINDOW_SAMPLES_MIN = 3;
    private static final int STEP_TOLERANCES_MAX = 3;

    /// Analyses samples that were taken at equal intervals. Returns empty if there are too few.
    static Optional<Trend> of(Measure measure, List<Double> samples) {
        List<Double> warm = samples.subList((int) (samples.size() * WARM_UP_SHARE), samples.size());
        if (warm.size() < WINDOWS * WINDOW_SAMPLES_MIN) {
            return Optional.empty();
        }
        int direction = measure.direction();
        List<Double> levels = new ArrayList<>();
        double largestStep = 0;
        for (int i = 0; i < WINDOWS; i++) {
            double[] bestFirst = warm.subList(i * warm.size() / WINDOWS, (i + 1) * warm.size() / WINDOWS).stream()
                    .mapToDouble(value -> direction * value)
                    .sorted()
                    .toArray();
            double level = direction * bestFirst[bestFirst.length / 4];
            if (i > 0) {
                largestStep = Math.max(largestStep, direction * (level - levels.getLast()));
            }
            levels.add(level);
        }
        double tolerance = measure.tolerance(levels.getFirst());
        double growth = direction * (levels.getLast() - levels.getFirst())
                - Math.min(largestStep, STEP_TOLERANCES_MAX * tolerance);
        return Optional.of(new Trend(List.copyOf(levels), growth, tolerance));
    }

    boolean exceedsTolerance() {
        return growth > tolerance;
    }
}
