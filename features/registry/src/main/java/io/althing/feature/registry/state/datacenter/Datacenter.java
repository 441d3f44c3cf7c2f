package io.althing.feature.registry.state.datacenter;

import io.althing.feature.registry.state.HistoryMark;
import io.althing.platform.encoding.Since;
import org.jspecify.annotations.Nullable;

/// The state of another cluster whose registry is copied here.
///
/// @param name the name of its data centre, in lower case
/// @param cluster the id of that cluster; 0 until it has responded
/// @param revision the revision of that cluster that the copy reflects; 0 until the first copy is
///     complete
/// @param currentMillis when the copy was last known to equal its source, in milliseconds since
///     1970 by the leader's clock; 0 for never
/// @param roundTripMicros the round-trip time of a request to that cluster
/// @param problem why that cluster cannot be followed now; empty if it can
/// @param mark the latest change of that cluster that the copy may contain; null if it is not known
public record Datacenter(
        String name,
        long cluster,
        long revision,
        long currentMillis,
        long roundTripMicros,
        String problem,
        @Since(2) @Nullable HistoryMark mark) {
    /// Begins the `problem` of a copy whose source does not continue its history.
    public static final String STOPPED = "the copy has stopped: ";

    /// Creates a state without a mark.
    public Datacenter(
            String name, long cluster, long revision, long currentMillis, long roundTripMicros, String problem) {
        this(name, cluster, revision, currentMillis, roundTripMicros, problem, null);
    }

    /// Returns the state of a data centre that has not responded yet.
    public static Datacenter unknown(String name) {
        return new Datacenter(name, 0, 0, 0, 0, "");
    }

    public boolean hasCopy() {
        return revision > 0;
    }

    public boolean isStopped() {
        return problem.startsWith(STOPPED);
    }

    /// Returns how long ago the copy was last known to equal its source.
    public long ageMillis(long nowMillis) {
        return Math.max(0, nowMillis - currentMillis);
    }

    public Datacenter withProblem(String text) {
        return new Datacenter(name, cluster, revision, currentMillis, roundTripMicros, text, mark);
    }

    public Datacenter withMark(@Nullable HistoryMark next) {
        return new Datacenter(name, cluster, revision, currentMillis, roundTripMicros, problem, next);
    }
}
