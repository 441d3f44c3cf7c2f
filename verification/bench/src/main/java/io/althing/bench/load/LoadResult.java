package io.althing.bench.load;

import org.HdrHistogram.Histogram;

/// The result of one load, as its clients measured it.
///
/// @param micros the latencies in microseconds, counted from the time at which each request was due
/// @param errors the number of failed requests
public record LoadResult(double seconds, long answers, Histogram micros, long errors) {
    public double perSecond() {
        return answers / seconds;
    }

    /// Returns a percentile (from 0 to 100) of the latency, in milliseconds.
    public double millis(double percentile) {
        return micros.getValueAtPercentile(percentile) / 1e3;
    }
}
