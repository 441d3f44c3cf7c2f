package io.althing.stacks.state;

import java.util.List;
import java.util.Map;

/// Follows an apply. No text here has a sensitive value. Several threads may call it at once.
public interface ApplyListener {
    ApplyListener NONE = new ApplyListener() {};

    /// What becomes of a step after it has waited.
    enum Status {
        RUNNING,
        DONE,
        FAILED,
        SKIPPED
    }

    /// @param action `create`, `update`, `delete` or `read`
    record Step(String action, ObjectAddress address) {
        /// Returns a name that is unique within the apply.
        public String id() {
            return action + " " + address;
        }
    }

    /// @param steps each with the steps that it waits for
    default void started(String planDigest, String planText, Map<Step, List<Step>> steps) {}

    /// @param detail the id of a finished object, the error, or what a skipped step has waited for
    default void changed(Step step, Status status, String detail) {}

    default void finished(boolean succeeded, String summary) {}
}
