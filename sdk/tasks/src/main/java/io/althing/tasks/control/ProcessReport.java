package io.althing.tasks.control;

import java.util.List;

/// What a driver or worker has called and owns. Counts are totals since the process started, except
/// `pending` and those of objects.
///
/// @param process its address
/// @param tasks at most 100 calls that ended since the last report, and 100 that have not ended
/// @param objects at most 100 of the objects that it owns, those in shared memory first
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
    /// The state of one call. A later event with the same id replaces it.
    ///
    /// @param actor the actor's id, or empty for a task
    /// @param state `PENDING`, `RUNNING` (sent to a worker), `FINISHED` or `FAILED`
    /// @param worker the address of the worker, or empty
    /// @param startMicros since 1970; the time of the call while it is pending
    /// @param durationMicros 0 until it ends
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
    /// @param node the address of the node that stores it, or empty if its owner does
    /// @param holders addresses, including the owner's if it holds a reference itself
    public record OwnedObject(String id, long sizeBytes, String node, String callSite, List<String> holders) {}
}
