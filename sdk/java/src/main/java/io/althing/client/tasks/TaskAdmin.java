package io.althing.client.tasks;

import io.althing.api.v1.ListTaskReportsRequest;
import io.althing.api.v1.StopActorRequest;
import io.althing.api.v1.TasksGrpc;
import io.althing.api.v1.ViewTasksRequest;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.RetryMode;
import io.althing.client.rpc.Rpc;

/// The tasks and actors of all jobs, for operators. While authentication is on, a user needs the
/// permission for the key `task-workers`.
public final class TaskAdmin {
    private final Rpc rpc;

    public TaskAdmin(Rpc rpc) {
        this.rpc = rpc;
    }

    /// Returns nodes, jobs, actors and placement groups. Linearizable.
    public Answer<TaskState> state() {
        return rpc.ask(TasksGrpc.getViewMethod(), ViewTasksRequest.getDefaultInstance(), RetryMode.READ, TaskState::of);
    }

    /// Returns recent calls and the objects that exist, as far as the member that responds knows them.
    ///
    /// @param job 0 for all
    /// @param limit the most calls, and the most objects; from 1 to 1,000
    public Answer<TaskActivity> activity(int job, int limit) {
        var request =
                ListTaskReportsRequest.newBuilder().setJob(job).setLimit(limit).build();
        return rpc.ask(TasksGrpc.getListReportsMethod(), request, RetryMode.READ, TaskActivity::of);
    }

    /// Ends an actor for good and frees its name. Has no effect if it is dead or unknown.
    ///
    /// @param reason what its callers are told; at most 1,000 characters
    public Answer<Boolean> kill(String actorId, String reason) {
        var request = StopActorRequest.newBuilder()
                .setActor(actorId)
                .setReason(reason)
                .build();
        return rpc.ask(TasksGrpc.getStopActorMethod(), request, RetryMode.DEDUPLICATED, response -> true);
    }

    /// Returns the client's connections, over which the runtime of tasks makes the other calls of
    /// `tasks.proto`. Not for programs.
    public Rpc rpc() {
        return rpc;
    }
}
