package io.althing.example.todo;

import io.althing.platform.feature.Feature;
import io.althing.store.module.StateMachineModule;
import java.util.List;

public final class TodoFeature implements Feature {
    @Override
    public String name() {
        return "todo";
    }

    @Override
    public List<StateMachineModule> stateMachines() {
        return List.of(new TodoStateMachine());
    }
}
