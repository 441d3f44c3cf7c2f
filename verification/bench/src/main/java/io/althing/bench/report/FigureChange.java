package io.althing.bench.report;

import com.google.common.math.Stats;
import io.althing.bench.harness.Figures.Better;
import java.util.Arrays;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/// How one figure differs between this build and another.
///
/// Both builds ran directly after each other in each round, so a slow minute of the machine affects
/// both. The judgement therefore uses the ratio within each round, and Student's t-distribution for
/// the mean of their logarithms.
///
/// @param ours the figure of this build in each round, of which there are at least two
/// @param theirs the figure of the other build in the same rounds
record FigureChange(Better better, double[] ours, double[] theirs) {
    /// The factors of a two-sided confidence interval of 95 %, for 1 to 4 degrees of freedom.
    private static final double[] T_FACTORS = {12.71, 4.30, 3.18, 2.78};

    enum Verdict {
        REGRESSION("**regression**"),
        WORSE("worse, but within the threshold"),
        BETTER("better"),
        NOISE("within the noise"),
        UNCLEAR("within the noise, which could hide a regression"),
        NOT_JUDGED("not judged"),
        ABSENT("not measured in each run");

        final String words;

        Verdict(String words) {
            this.words = words;
        }
    }

    /// An estimate with its confidence interval of 95 %.
    record Estimate(double low, double mean, double high) {
        static Estimate of(DoubleStream samples) {
            double[] values = samples.toArray();
            double mean = Arrays.stream(values).average().orElseThrow();
            int degrees = values.length - 1;
            double variance = Stats.of(values).sampleVariance();
            // The approximation for more degrees is correct to 1 %.
            double factor =
                    degrees <= T_FACTORS.length ? T_FACTORS[degrees - 1] : 1.96 + (2.4 + 3.0 / degrees) / degrees;
            double margin = factor * Math.sqrt(variance / values.length);
            return new Estimate(mean - margin, mean, mean + margin);
        }
    }

    /// Returns whether all values are positive. Counts of errors, for example, are usually 0.
    boolean hasRatio() {
        return values().allMatch(value -> value > 0 && Double.isFinite(value));
    }

    private DoubleStream values() {
        return DoubleStream.concat(Arrays.stream(ours), Arrays.stream(theirs));
    }

    /// Returns this build's figure divided by the other's, for each round.
    DoubleStream ratios() {
        return IntStream.range(0, ours.length).mapToDouble(i -> ours[i] / theirs[i]);
    }

    /// Returns the geometric mean of the ratios. Requires [#hasRatio].
    Estimate ratio() {
        Estimate logarithm = Estimate.of(ratios().map(Math::log));
        return new Estimate(Math.exp(logarithm.low()), Math.exp(logarithm.mean()), Math.exp(logarithm.high()));
    }

    /// Judges the change.
    ///
    /// @param threshold the fraction by which a figure must be worse to count as a regression
    Verdict verdict(double threshold) {
        if (!values().allMatch(Double::isFinite)) {
            return Verdict.ABSENT;
        }
        if (better == Better.NEITHER) {
            return Verdict.NOT_JUDGED;
        }
        double sign = better == Better.LOWER ? 1 : -1;
        if (hasRatio()) {
            Estimate ratio = ratio();
            return judge(sign * (ratio.low() - 1), sign * (ratio.mean() - 1), sign * (ratio.high() - 1), threshold);
        }
        // Failures that only this build has, and in each round, are a regression however much their number varies.
        if (Arrays.stream(theirs).allMatch(value -> value == 0)
                && Arrays.stream(ours).allMatch(value -> sign * value > 0)) {
            return Verdict.REGRESSION;
        }
        Estimate loss = Estimate.of(IntStream.range(0, ours.length).mapToDouble(i -> sign * (ours[i] - theirs[i])));
        return judge(loss.low(), loss.mean(), loss.high(), threshold * Math.abs(mean(theirs)));
    }

    /// Judges a loss, which is negative for an improvement, from its mean and the ends of its
    /// interval.
    private static Verdict judge(double end, double loss, double otherEnd, double accepted) {
        if (Math.min(end, otherEnd) > 0) {
            return loss > accepted ? Verdict.REGRESSION : Verdict.WORSE;
        }
        if (Math.max(end, otherEnd) < 0) {
            return Verdict.BETTER;
        }
        return Math.max(end, otherEnd) > accepted ? Verdict.UNCLEAR : Verdict.NOISE;
    }

    static double mean(double[] values) {
        return Arrays.stream(values).average().orElseThrow();
    }
}
