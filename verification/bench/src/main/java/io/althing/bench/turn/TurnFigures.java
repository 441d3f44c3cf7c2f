package io.althing.bench.turn;

/// The measured figures of one system under one load.
///
/// @param cold the figures of the first seconds after the cluster began to serve
/// @param warm the figures of the last seconds
/// @param perSecond the request rate during the first minute, or during
///     [LoadMeter.Schedule#earlySeconds] if that is shorter
/// @param residentBytes the resident memory of all processes at the end
/// @param failures the number of failed requests
public record TurnFigures(Period cold, Period warm, double perSecond, long residentBytes, long failures) {
    /// The figures of one part of a turn. The latency and the CPU time are NaN if no request has
    /// succeeded.
    ///
    /// @param cpuMicros the CPU time of all processes for each request
    public record Period(double perSecond, double p99Millis, double cpuMicros) {}
}
