package io.althing.bench.load;

/// The parameters of one load.
///
/// @param connections the number of connections, which are spread evenly over the members
/// @param outstanding the number of concurrent requests (closed loop), or their maximum if there is
///     a rate
/// @param rate the requests per second, independent of responses (open loop), or 0 for a closed
///     loop
/// @param keys the number of keys that requests use
/// @param warmUpSeconds how long the load runs before the measurement
/// @param seconds the duration of the measurement
public record LoadProfile(
        RequestMix workload,
        int connections,
        int outstanding,
        double rate,
        int valueBytes,
        long keys,
        double warmUpSeconds,
        double seconds) {
    public LoadProfile of(RequestMix other) {
        return new LoadProfile(other, connections, outstanding, rate, valueBytes, keys, warmUpSeconds, seconds);
    }

    public LoadProfile withKeys(long other) {
        return new LoadProfile(workload, connections, outstanding, rate, valueBytes, other, warmUpSeconds, seconds);
    }
}
