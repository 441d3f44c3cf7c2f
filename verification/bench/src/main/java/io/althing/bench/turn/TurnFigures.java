package io.althing.bench.turn;

/// What one system did under one load.
///
/// @param cold the first seconds after the cluster began to serve
/// @param warm the last seconds
/// @param perSecond during the first minute, as [LoadMeter.Schedule#earlySeconds] limits it
/// @param residentBytes of all processes at the end
/// @param failures requests that failed
public record TurnFigures(Period cold, Period warm, double perSecond, long residentBytes, long failures) {
    /// The latency and the CPU time are NaN if no request has succeeded.
    ///
    /// @param cpuMicros of all processes, for each request
    public record Period(double perSecond, double p99Millis, double cpuMicros) {}
}
