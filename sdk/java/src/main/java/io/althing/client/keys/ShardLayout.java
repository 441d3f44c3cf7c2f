package io.althing.client.keys;

import io.althing.api.v1.ShardMap;
import io.althing.api.v1.ShardMove;
import io.althing.client.kv.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// The shard map, which assigns ranges of sharded keys to clusters.
///
/// @param name the name of the responding cluster; empty if it belongs to no map
/// @param endpoints the endpoints of each cluster, by name; empty unless the responding cluster
///     stores the map
/// @param ranges all ranges, in key order and without gaps
/// @param moving the range that is being moved, with its target cluster; its first slice is in
///     transit
public record ShardLayout(
        String name, Map<String, List<String>> endpoints, List<Assignment> ranges, Optional<Assignment> moving) {
    /// A range of keys and the cluster that it is assigned to.
    ///
    /// @param from the first key; empty for the start of the keyspace
    /// @param to the end of the range, exclusive; empty for no end
    /// @param cluster the cluster's name; empty if the range is unassigned
    public record Assignment(Bytes from, Bytes to, String cluster) {}

    static ShardLayout of(ShardMap map) {
        var endpoints = new TreeMap<String, List<String>>();
        map.getClustersList()
                .forEach(cluster -> endpoints.put(cluster.getName(), List.copyOf(cluster.getEndpointsList())));
        List<Assignment> ranges = IntStream.range(0, map.getRangesCount())
                .mapToObj(i -> new Assignment(
                        Bytes.of(map.getRanges(i).getFrom()),
                        i + 1 < map.getRangesCount()
                                ? Bytes.of(map.getRanges(i + 1).getFrom())
                                : Bytes.EMPTY,
                        map.getRanges(i).getCluster()))
                .toList();
        return new ShardLayout(
                map.getName(),
                Collections.unmodifiableMap(endpoints),
                ranges,
                map.hasMove() ? Optional.of(assignment(map.getMove())) : Optional.empty());
    }

    static Assignment assignment(ShardMove move) {
        return new Assignment(Bytes.of(move.getFrom()), Bytes.of(move.getTo()), move.getTarget());
    }
}
