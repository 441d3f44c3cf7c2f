package io.althing.client.stack;

import io.althing.api.v1.RunStep;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// One apply of a stack.
///
/// @param number from 1
/// @param user empty while authentication is off
/// @param who the account and host of the client
/// @param finished empty while it runs
/// @param steps how many steps it has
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
        /// Its lock has ended first, such as after a crash.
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

    /// A step and how far it has come.
    ///
    /// @param dependencies the ids of the steps that it waits for
    /// @param detail the error, or the failed step because of which it was skipped
    public record Progress(
            String id,
            String address,
            String action,
            List<String> dependencies,
            StepStatus status,
            String detail,
            Optional<Instant> started,
            Optional<Instant> finished) {
        static Progress of(RunStep step) {
            return new Progress(
                    step.getId(),
                    step.getAddress(),
                    step.getAction(),
                    List.copyOf(step.getDependenciesList()),
                    StepStatus.valueOf(step.getStatus().name()),
                    step.getDetail(),
                    StackFields.time(step.getStartedMillis()),
                    StackFields.time(step.getFinishedMillis()));
        }
    }

    static StackRun of(io.althing.api.v1.StackRun run) {
        return new StackRun(
                run.getNumber(),
                Status.valueOf(run.getStatus().name()),
                run.getOperation(),
                run.getUser(),
                run.getWho(),
                Instant.ofEpochMilli(run.getStartedMillis()),
                StackFields.time(run.getFinishedMillis()),
                run.getSummary(),
                run.getSteps());
    }
}
