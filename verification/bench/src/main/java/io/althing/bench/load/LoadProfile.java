package io.althing.bench.load;

/// The amount of load.
///
/// @param connections spread evenly over the members
/// @param outstanding concurrent requests (closed loop); with a rate, the largest number of them
/// @param rate requests per second, independent of responses (open loop); 0 for none
/// @param keys the number of keys that requests use
/// @param warmUpSeconds the time before the measurement
/// @param seconds the time of the measurement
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
