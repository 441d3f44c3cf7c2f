package io.althing.tasks.control;

import java.util.List;

/// A report for the console about the calls that a driver or worker has made and the objects that
/// it owns. `finished` and `failed` are totals since the process started. The other counts are
/// current values.
///
/// @param process the address of the reporting process
/// @param tasks at most 100 calls that ended since the last report, and at most 100 calls that have
///     not ended
/// @param objects at most 100 of the objects that the process owns, the largest first
public record ProcessReport(
        int job,
        String process,
        long finished,
        long failed,
        long pending,
        long objectCount,
        long objectBytes,
        List<TaskEvent> tasks,
        List<OwnedObject> objects) {
    /// The state of one call. A later event with the same id replaces this event.
    ///
    /// @param actor the id of the called actor, or empty for a task
    /// @param state `PENDING`, `RUNNING` (sent to a worker), `FINISHED` or `FAILED`
    /// @param worker the address of the worker, or empty if the call was not sent yet
    /// @param startMicros the start time in microseconds since 1970; for a pending call, the time
    ///     when it was made
    /// @param durationMicros how long the call ran, or 0 if it has not ended
    public record TaskEvent(
            String id,
            String name,
            String actor,
            String state,
            String worker,
            long startMicros,
            long durationMicros,
            int attempt,
            String callSite,
            String error) {}

    /// An object and the processes that keep it alive.
    ///
    /// @param node the address of the node that stores the value, or empty if the owner stores it
    /// @param holders the addresses of the processes that hold a reference, which may include the
    ///     owner
    public record OwnedObject(String id, long sizeBytes, String node, String callSite, List<String> holders) {}
}
