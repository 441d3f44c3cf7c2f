package io.althing.stacks.engine;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;

/// The outcome of an apply. The engine saves the state whether or not the apply succeeds.
///
/// @param summary one line with the numbers of added, changed and destroyed objects
/// @param problems the reasons why the apply failed, without sensitive values; empty after a
///     success
/// @param outputs the outputs of the root module, in the form that [StoredOutputs] decodes
public record ApplyResult(String summary, List<String> problems, Map<String, ObjectNode> outputs) {
    public boolean succeeded() {
        return problems.isEmpty();
    }

    /// Omits the outputs, because they may be sensitive.
    @Override
    public String toString() {
        return summary + " " + problems;
    }
}
