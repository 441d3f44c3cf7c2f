package io.althing.lab.model;

import io.althing.lab.stage.NodeContext;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// The invariant of consensus: no two nodes ever learn different values for one position.
final class Agreement {
    private final Map<Integer, String> first = new HashMap<>();
    private final Set<Integer> reported = new HashSet<>();

    /// @param position from 1
    void learned(NodeContext node, int position, String value) {
        String known = first.computeIfAbsent(position, _ -> value);
        if (!known.equals(value) && reported.add(position)) {
            node.violation("agreement", position, known, value);
        }
    }
}
