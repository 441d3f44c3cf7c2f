package io.althing.feature.registry.state.datacenter;

/// Another cluster whose registry is copied here, and how current the copy is.
///
/// @param name in lower case
/// @param cluster its id; 0 until it has responded
/// @param revision the state of the other cluster that the copy has; 0 until there is a copy
/// @param currentMillis when the copy was last known to equal its source: milliseconds since 1970 by
///     the clock of the leader, 0 for never
/// @param roundTripMicros how long a request to the other cluster takes
/// @param problem why it cannot be followed now; empty if it can
public record Datacenter(
        String name, long cluster, long revision, long currentMillis, long roundTripMicros, String problem) {
    /// A data centre that has not responded yet.
    public static Datacenter unknown(String name) {
        return new Datacenter(name, 0, 0, 0, 0, "");
    }

    public boolean hasCopy() {
        return revision > 0;
    }

    /// How long ago the copy was last known to equal its source.
    public long ageMillis(long nowMillis) {
        return Math.max(0, nowMillis - currentMillis);
    }

    public Datacenter withProblem(String text) {
        return new Datacenter(name, cluster, revision, currentMillis, roundTripMicros, text);
    }
}
