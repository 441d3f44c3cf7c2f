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

/// The map of sharded keys.
///
/// @param name of the cluster that was asked; empty if it is in no map
/// @param endpoints by the name of each cluster; empty unless that cluster keeps the map
/// @param ranges in order, without gaps
/// @param moving the range whose first slice is on its way, with its target

public record ShardLayout(
        String name, Map<String, List<String>> endpoints, List<Assignment> ranges, Optional<Assignment> moving) {
    /// @param from empty for the beginning
    /// @param to exclusive; empty for no end
    /// @param cluster empty for none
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
