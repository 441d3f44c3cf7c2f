package io.althing.lab.stage;

import java.util.List;

/// The process of one node, from its start to its crash. Its fields are memory; see [NodeContext#disk].
public interface StageNode {
    /// What the page shows of a node.
    ///
    /// @param role names a text
    /// @param state variables in the notation of the protocol
    /// @param log the entries; those that are not known to be final end with a question mark
    record View(String role, String state, List<String> log) {}

    void receive(int from, StageMessage message);

    /// Begins a request of a client at this node. It ends with [NodeContext#complete], or runs out of time.
    default void request(StageRequest request) {}

    View view();
}
