package io.althing.stacks.engine;

import java.util.List;

/// How an apply has ended. The state is saved in each case.
///
/// @param summary one line with the numbers of added, changed and destroyed objects
/// @param problems why it has failed, without sensitive values
public record ApplyResult(String summary, List<String> problems) {
    public boolean succeeded() {
        return problems.isEmpty();
    }
}
