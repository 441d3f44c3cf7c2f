package io.althing.feature.keys.state;

import io.althing.platform.encoding.Validated;
import java.util.List;

/// A step that changes the map of sharded keys, or that moves a range between clusters.

public sealed interface MapChange {
    record JoinMap(long mapId, String name) implements MapChange, Validated {
        @Override
        public void validate() {
            checkName(name);
        }
    }

    /// Adds a cluster to the map, or replaces its endpoints.
    ///
    /// @param mapId the id for the map, which is used if this step creates the map
    record AddCluster(long mapId, String name, List<String> endpoints) implements MapChange, Validated {
        private static final int ENDPOINTS_MAX = 15;
        private static final int ENDPOINT_CHARS_MAX = 300;

        @Override
        public void validate() {
            checkName(name);
            if (endpoints.isEmpty()
                    || endpoints.size() > ENDPOINTS_MAX
                    || endpoints.stream().anyMatch(each -> each.isEmpty() || each.length() > ENDPOINT_CHARS_MAX)) {
                throw new IllegalArgumentException(
                        "a cluster needs 1 to " + ENDPOINTS_MAX + " endpoints, such as 10.0.0.1:2379");
            }
        }
    }

    record BeginMove(RangeMove wanted) implements MapChange {}

    record ReleaseSlice(RangeMove move) implements MapChange {}

    record AcceptSlice(RangeMove move, List<MovedKey> keys, KeysTables.Clock clock) implements MapChange {}

    record MovedKey(ShardWrite write, long timestamp, long firstTimestamp) {}

    record DropSlice(RangeMove move) implements MapChange {}

    record EndMove(RangeMove move) implements MapChange {}

    /// Checks the name of a cluster.
    ///
    /// @throws IllegalArgumentException if the name is not valid
    static void checkName(String name) {
        boolean isPlain =
                name.chars().allMatch(c -> c < 128 && (Character.isLetterOrDigit(c) || "-_.".indexOf(c) >= 0));
        if (name.isEmpty() || name.length() > 64 || !isPlain) {
            throw new IllegalArgumentException("the name of a cluster has 1 to 64 letters, digits, '-', '_' and '.'");
        }
    }
}
