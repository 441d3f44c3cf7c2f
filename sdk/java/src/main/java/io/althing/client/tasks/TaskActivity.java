package io.althing.client.tasks;

import io.althing.api.mapping.Mapping;
import io.althing.api.v1.ListTaskReportsResponse;
import io.althing.api.v1.TaskCall;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// A sample of the calls and objects that drivers and workers have reported to one member.
/// Processes are identified by their addresses. Strings that have no value are empty.
///
/// @param calls the calls, the most recently reported first
public record TaskActivity(List<TaskActivity.ReportedCall> calls, List<TaskActivity.ReportedObject> objects) {
    private static final Mapping<TaskCall, ReportedCall> CALL = Mapping.of(TaskCall.class, ReportedCall.class);

    /// One call of a task or of an actor's method.
    ///
    /// @param actor the actor's id
    /// @param state `PENDING`, `RUNNING`, `FINISHED`, `FAILED`, or `LOST` if the caller has stopped
    ///     reporting
    /// @param duration how long the call took; zero until it has ended
    public record ReportedCall(
            int job,
            String name,
            String actor,
            String state,
            String caller,
            String worker,
            Instant start,
            Duration duration,
            int attempt,
            String callSite,
            String error) {}

    /// An object that a process of a job has reported.
    ///
    /// @param node the node in whose shared memory the object is stored; empty if its owner stores
    ///     it
    /// @param holders the processes that keep the object alive
    public record ReportedObject(
            int job, String id, long sizeBytes, String owner, String node, String callSite, List<String> holders) {}

    static TaskActivity of(ListTaskReportsResponse response) {
        return new TaskActivity(
                response.getCallsList().stream().map(CALL).toList(),
                response.getProcessesList().stream()
                        .flatMap(process -> process.getObjectsList().stream()
                                .map(object -> new ReportedObject(
                                        process.getJob(),
                                        object.getId(),
                                        object.getSizeBytes(),
                                        process.getProcess(),
                                        object.getNode(),
                                        object.getCallSite(),
                                        List.copyOf(object.getHoldersList()))))
                        .toList());
    }
}
