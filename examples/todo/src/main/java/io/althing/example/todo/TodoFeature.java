package io.althing.example.todo;

import io.althing.example.todo.api.TodosGrpc;
import io.althing.platform.ProtocolContext;
import io.althing.platform.controller.ControllerSpec;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.permission.FeatureNames;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.team.TeamNames;
import io.althing.platform.team.TeamRows;
import io.althing.store.module.StateMachineModule;
import java.util.List;

public final class TodoFeature implements Feature {
    @Override
    public String name() {
        return "todo";
    }

    @Override
    public List<StateMachineModule> stateMachines() {
        return List.of(TodoState.MACHINE);
    }

    @Override
    public List<ControllerSpec> controllers() {
        return List.of(
                ControllerSpec.whenDue("overdue", TodoState.MACHINE, TodoState.DEADLINES, new TodoState.MarkOverdue()));
    }

    @Override
    public List<FeatureNames> permissionNames() {
        return List.of(FeatureNames.of(name(), "todo/*"));
    }

    @Override
    public TeamNames teamNames() {
        return TeamNames.of("The items whose text begins with {team}:").own("todo/{team}:*");
    }

    @Override
    public TeamRows teamRows(StateMachineModule machine) {
        return TeamRows.of().named("todo/{text}", "items");
    }

    @Override
    public RunningFeature start(ProtocolContext context, ProtocolSettings settings) {
        return RunningFeature.serving(() -> TodosGrpc.bindService(new TodoService(context.access(TodoState.MACHINE))));
    }
}
