package io.althing.lab.model;

import io.althing.lab.stage.NodeContext;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Checks the invariant of consensus: no two nodes ever learn different values for the same log
/// position.
final class Agreement {
    private final Map<Integer, String> first = new HashMap<>();
    private final Set<Integer> reported = new HashSet<>();

    /// Records that a node has learned a value, and reports a violation if it differs from the
    /// first value learned for that position.
    ///
    /// @param position the position in the log, starting at 1
    void learned(NodeContext node, int position, String value) {
        String known = first.computeIfAbsent(position, _ -> value);
        if (!known.equals(value) && reported.add(position)) {
            node.violation("agreement", position, known, value);
        }
    }
}
