package io.althing.lab.stage;

import java.util.List;

/// The process of one node, from its start to its crash. A crash loses its fields; state that must
/// survive belongs in [NodeContext#disk].
public interface StageNode {
    /// What the page shows of a node.
    ///
    /// @param role the name of the display text for the node's role, such as `leader`
    /// @param state the node's variables, in the notation of the protocol
    /// @param log the log entries; those that are not known to be final end with a question mark
    record View(String role, String state, List<String> log) {}

    void receive(int from, StageMessage message);

    /// Starts to handle a client's request. The node answers it with [NodeContext#complete];
    /// otherwise the request times out.
    default void request(StageRequest request) {}

    View view();
}
