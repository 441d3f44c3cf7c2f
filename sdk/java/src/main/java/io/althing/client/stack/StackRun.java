package io.althing.client.stack;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// One apply of a stack.
///
/// @param number the run's number, starting at 1
/// @param user the user who started the run; empty if authentication was disabled
/// @param who the client's account and host
/// @param finished when the run ended; empty while it is running
/// @param steps the number of steps
public record StackRun(
        long number,
        Status status,
        String operation,
        String user,
        String who,
        Instant started,
        Optional<Instant> finished,
        String summary,
        int steps) {
    /// The status of a run.
    public enum Status {
        RUNNING,
        SUCCEEDED,
        FAILED,
        /// The run lost its lock before it finished, for example because its client crashed.
        INTERRUPTED
    }

    /// The status of a step.
    public enum StepStatus {
        WAITING,
        RUNNING,
        DONE,
        FAILED,
        /// A step that it depends on has failed.
        SKIPPED
    }

    /// The progress of one step of a run.
    ///
    /// @param dependencies the ids of the steps that this step waits for
    /// @param detail the error of a failed step, or the failed step that caused this one to be
    ///     skipped
    public record Progress(
            String id,
            String address,
            String action,
            List<String> dependencies,
            StepStatus status,
            String detail,
            Optional<Instant> started,
            Optional<Instant> finished) {}
}
