package io.althing.stacks.state;

import java.util.List;
import java.util.Map;

/// Receives the progress of an apply. No text passed to it contains a sensitive value.
/// Implementations must be thread-safe.
public interface ApplyListener {
    ApplyListener NONE = new ApplyListener() {};

    /// The status of a step that is no longer waiting for its dependencies.
    enum Status {
        RUNNING,
        DONE,
        FAILED,
        SKIPPED
    }

    /// One action on one object.
    ///
    /// @param action `create`, `update`, `delete` or `read`
    record Step(String action, ObjectAddress address) {
        /// Returns a name that is unique within the apply.
        public String id() {
            return action + " " + address;
        }
    }

    /// Called once, before the first step starts.
    ///
    /// @param steps all steps, each with the steps that it waits for
    default void started(String planDigest, String planText, Map<Step, List<Step>> steps) {}

    /// Called when the status of a step changes.
    ///
    /// @param detail the object's id for a finished step, the error for a failed step, or the cause
    ///     for a skipped step
    default void changed(Step step, Status status, String detail) {}

    default void finished(boolean succeeded, String summary) {}
}
