package io.althing.stacks.engine;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;

/// How an apply has ended. The state is saved in each case.
///
/// @param summary one line with the numbers of added, changed and destroyed objects
/// @param problems why it has failed, without sensitive values
/// @param outputs as [StoredOutputs] reads them
public record ApplyResult(String summary, List<String> problems, Map<String, JsonObject> outputs) {
    public boolean succeeded() {
        return problems.isEmpty();
    }

    /// The outputs may be sensitive.
    @Override
    public String toString() {
        return summary + " " + problems;
    }
}
