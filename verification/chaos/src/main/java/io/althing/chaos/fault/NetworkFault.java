package io.althing.chaos.fault;

import io.althing.chaos.cluster.NetworkConditions;
import io.althing.chaos.cluster.NetworkProxy;
import java.util.List;
import java.util.Set;

/// A fault that applies bad network conditions to some links between members.
///
/// @param directions the affected links
record NetworkFault(
        String words,
        NetworkProxy network,
        List<Direction> directions,
        NetworkConditions conditions,
        Set<Integer> harmed)
        implements Fault {
    record Direction(int from, int to) {}

    @Override
    public void begin() {
        directions.forEach(direction -> network.setConditions(direction.from, direction.to, conditions));
    }

    @Override
    public void end() {
        directions.forEach(direction -> network.setConditions(direction.from, direction.to, NetworkConditions.NORMAL));
    }
}
