package io.althing.feature.tasks;

import io.althing.feature.tasks.service.nativeapi.ProcessReports;
import io.althing.feature.tasks.service.nativeapi.TasksService;
import io.althing.feature.tasks.state.TaskModule;
import io.althing.feature.tasks.state.TaskOperation;
import io.althing.feature.tasks.state.TaskPools;
import io.althing.feature.tasks.state.TaskTables;
import io.althing.platform.ProtocolContext;
import io.althing.platform.controller.ControllerSpec;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.permission.FeatureNames;
import io.althing.platform.read.StateAccess;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.team.TeamNames;
import io.althing.platform.team.TeamRows;
import io.althing.store.module.StateMachineModule;
import io.grpc.BindableService;
import java.util.List;
import java.util.Locale;

/// The feature that stores the nodes, jobs, actors and placement groups of distributed tasks, and
/// places actors on nodes.
public final class TasksFeature implements Feature {
    @Override
    public String name() {
        return "tasks";
    }

    @Override
    public List<StateMachineModule> stateMachines() {
        return List.of(TaskModule.MACHINE);
    }

    @Override
    public List<ControllerSpec> controllers() {
        return List.of(ControllerSpec.pacedWhenDue(
                "actor-placement",
                TaskModule.MACHINE,
                TaskTables.DUE,
                new TaskOperation.Place(),
                response -> response instanceof TaskModule.Placed placed ? placed.steps() : 0));
    }

    @Override
    public List<FeatureNames> permissionNames() {
        return List.of(FeatureNames.of(name(), "task-workers", "task-workers/*"));
    }

    @Override
    public TeamNames teamNames() {
        return TeamNames.of("The pools of workers {team} and {team}-…. Drivers and agents that log in as a user of "
                        + "the team use the pool {team}.")
                .own("task-workers/{team}", "task-workers/{team}-*")
                .reserve("default");
    }

    @Override
    public TeamRows teamRows(StateMachineModule machine) {
        return TeamRows.of()
                .transientRows(
                        "sessions", "nodes", "jobs", "actors", "creations", "groups", "due", "pools", "ended ids")
                .shared("common", "changed");
    }

    @Override
    public RunningFeature start(ProtocolContext context, ProtocolSettings settings) {
        StateAccess<TaskOperation> state = context.access(TaskModule.MACHINE);
        var reports = new ProcessReports(
                System::nanoTime,
                pool -> TaskPools.ownerOf(context.member().store().auth(), pool));
        return new RunningFeature() {
            @Override
            public List<BindableService> nativeServices() {
                return List.of(new TasksService(context, reports));
            }

            @Override
            public void writeMetrics(PrometheusText out) {
                out.gauge("althing_tasks_nodes", "Nodes that offer workers.")
                        .sample(state.readNow(TaskTables.NODES.all()::count));
                out.gauge("althing_tasks_jobs", "Jobs that run or still have actors.")
                        .sample(state.readNow(TaskTables.JOBS.all()::count));
                List<TaskTables.Actor> actors =
                        state.readNow(keys -> TaskTables.ACTORS.all().values(keys, Integer.MAX_VALUE));
                out.gauge("althing_tasks_actors", "Actors by phase. Pending ones wait for resources.");
                for (var phase : List.of(TaskTables.Phase.PENDING, TaskTables.Phase.STARTING, TaskTables.Phase.ALIVE)) {
                    long count = actors.stream()
                            .filter(actor -> actor.phase() == phase)
                            .count();
                    out.sample(count, "phase", phase.name().toLowerCase(Locale.ROOT));
                }
                reports.writeMetrics(out);
            }
        };
    }
}
