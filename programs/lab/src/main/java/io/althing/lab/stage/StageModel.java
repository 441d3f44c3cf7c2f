package io.althing.lab.stage;

import java.util.List;

/// A model of a protocol, which a [Stage] runs once. The model creates the processes of its nodes.
/// It may keep state about all nodes to check invariants, but a node's decisions must never depend
/// on that shared state.
public interface StageModel {
    /// Describes the nodes of a model, and the requests that they accept.
    ///
    /// @param nodes the nodes that the page shows
    /// @param writers the nodes at which a client can write
    /// @param write the name of the display text for a write request, such as `propose`
    /// @param readers the nodes at which a client can read
    /// @param patienceMillis how long a client waits for its answer
    record Layout(
            List<Integer> nodes, List<Integer> writers, String write, List<Integer> readers, int patienceMillis) {}

    List<Integer> SERVERS = List.of(1, 2, 3, 4, 5);
    int MAJORITY = 3;

    Layout layout();

    /// Returns all nodes, including those that the page shows only as cells of the [#grid].
    default List<Integer> nodes() {
        return layout().nodes();
    }

    /// Starts the process of a node, at the beginning and after each crash.
    StageNode start(NodeContext context);

    /// Is called for each move (a user action such as a crash or a write) just before it takes
    /// effect.
    default void moved(StageMove move) {}

    /// Returns one character for the state of each node, which the page draws as a grid. This is
    /// for models with many nodes; others return an empty string.
    default String grid() {
        return "";
    }
}
