package io.althing.lab.stage;

import java.util.List;

/// A protocol in one run. Its fields belong to an observer who sees all nodes and checks the invariants; the nodes'
/// decisions never depend on them.
public interface StageModel {
    /// What a model's nodes and requests are.
    ///
    /// @param nodes those that the page shows
    /// @param writers the nodes at which a client can write
    /// @param write names the text of that request
    /// @param readers the nodes at which a client can read
    /// @param patienceMillis how long a client waits for its answer
    record Layout(
            List<Integer> nodes, List<Integer> writers, String write, List<Integer> readers, int patienceMillis) {}

    List<Integer> SERVERS = List.of(1, 2, 3, 4, 5);
    int MAJORITY = 3;

    Layout layout();

    /// Returns all nodes, also those that the page does not show singly.
    default List<Integer> nodes() {
        return layout().nodes();
    }

    /// Starts the process of a node, at the beginning and after each crash.
    StageNode start(NodeContext context);

    /// Hears of each move before it takes effect.
    default void moved(StageMove move) {}

    /// Returns one character for each of many nodes, which the page draws as a grid; empty for no grid.
    default String grid() {
        return "";
    }
}
