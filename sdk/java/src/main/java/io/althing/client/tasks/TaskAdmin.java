package io.althing.client.tasks;

import io.althing.api.mapping.Mapping;
import io.althing.api.v1.ListTaskReportsRequest;
import io.althing.api.v1.StopActorRequest;
import io.althing.api.v1.TaskActor;
import io.althing.api.v1.TaskPlacementGroup;
import io.althing.api.v1.TaskView;
import io.althing.api.v1.TasksGrpc;
import io.althing.api.v1.ViewTasksRequest;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;

/// Lets operators inspect the tasks and actors of a pool of workers, and kill actors. With
/// authentication enabled, the user needs the permission for the key `task-workers/POOL`, or for
/// `task-workers` in the pool `default`.
public final class TaskAdmin {
    private static final Mapping<TaskView, TaskState> STATE = Mapping.of(TaskView.class, TaskState.class)
            .using(Mapping.of(TaskActor.class, TaskState.Actor.class).inline("definition"))
            .using(Mapping.of(TaskPlacementGroup.class, TaskState.Group.class)
                    .inline("definition")
                    .compute("bundles", group -> group.getDefinition().getBundlesCount()));

    private final Rpc rpc;
    private final String pool;

    public TaskAdmin(Rpc rpc) {
        this(rpc, "");
    }

    private TaskAdmin(Rpc rpc, String pool) {
        this.rpc = rpc;
        this.pool = pool;
    }

    /// Returns an object that works on the given pool. Without a name, a user of exactly one team
    /// works on the pool of that team, and other users work on the pool `default`.
    public TaskAdmin inPool(String name) {
        return new TaskAdmin(rpc, name);
    }

    /// Returns nodes, jobs, actors and placement groups. Linearizable.
    public Answer<TaskState> state() {
        var request = ViewTasksRequest.newBuilder().setPool(pool);
        return rpc.read(TasksGrpc.getViewMethod(), request.build(), STATE);
    }

    /// Returns the recent calls and existing objects that the responding member knows of.
    ///
    /// @param job the job's id; 0 for all jobs
    /// @param limit the maximum number of calls, and also of objects; 1 to 1,000
    public Answer<TaskActivity> activity(int job, int limit) {
        var request = ListTaskReportsRequest.newBuilder()
                .setPool(pool)
                .setJob(job)
                .setLimit(limit)
                .build();
        return rpc.read(TasksGrpc.getListReportsMethod(), request, TaskActivity::of);
    }

    /// Kills an actor permanently and frees its name. Does nothing if the actor is dead or unknown.
    ///
    /// @param reason the explanation that the actor's callers receive; at most 1,000 characters
    public Answer<Boolean> kill(String actorId, String reason) {
        var request = StopActorRequest.newBuilder()
                .setPool(pool)
                .setActor(actorId)
                .setReason(reason)
                .build();
        return rpc.idempotent(TasksGrpc.getStopActorMethod(), request, response -> true);
    }

    /// Returns the client's transport, which the task runtime uses for the other calls in
    /// `tasks.proto`. Applications should not call this method.
    public Rpc rpc() {
        return rpc;
    }
}
