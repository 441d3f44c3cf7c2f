package io.althing.feature.stacks.simulation;

import io.althing.feature.stacks.state.StackModule;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;

/// Simulates clients that compete to apply one stack.
final class StacksWorkload implements Workload {
    private static final int FIRST_CLIENT = 1_201;

    private final WorkloadContext context;
    private final StacksCheck check;

    StacksWorkload(WorkloadContext context) {
        this.context = context;
        this.check = new StacksCheck(context.history(StackModule.NUMBER));
    }

    @Override
    public void start() {
        for (int i = 0; i < context.conditions().stackClients(); i++) {
            int client = FIRST_CLIENT + i;
            new StackClient(
                            client,
                            context.recorder(),
                            context.scheduler().randomness().of("stacks", client),
                            check)
                    .begin();
        }
    }

    @Override
    public boolean leavesOut(String feature) {
        return feature.equals("stacks") && context.conditions().stackClients() == 0;
    }

    @Override
    public long check() {
        return context.conditions().stackClients() == 0 ? 0 : check.check();
    }
}
