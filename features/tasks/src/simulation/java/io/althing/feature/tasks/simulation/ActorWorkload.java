package io.althing.feature.tasks.simulation;

import io.althing.feature.tasks.state.TaskModule;
import io.althing.feature.tasks.state.TaskTables;
import io.althing.platform.read.OwnState;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;

/// Simulates machines that each run a node and a driver. [SimulatedHost] describes what they do,
/// and [ActorCheck] describes what must hold.
final class ActorWorkload implements Workload {
    /// No other workload may use these numbers, because the ids of leases are derived from them.
    private static final int FIRST_CLIENT = 1_101;

    private final WorkloadContext context;
    private final int hosts;
    private final ActorCheck check;

    ActorWorkload(WorkloadContext context) {
        this.context = context;
        this.hosts = context.conditions().taskHosts();
        this.check = new ActorCheck(context.history(TaskModule.NUMBER));
    }

    @Override
    public void start() {
        for (int client = FIRST_CLIENT; client < FIRST_CLIENT + hosts; client++) {
            new SimulatedHost(client, context, check).next();
        }
    }

    @Override
    public boolean leavesOut(String feature) {
        return feature.equals("tasks") && hosts == 0;
    }

    /// Returns whether all sessions, nodes and scheduled placement passes are gone. That must
    /// happen eventually, because the hosts have stopped renewing their sessions.
    @Override
    public boolean isOver() {
        return hosts == 0
                || context.cluster().up().stream()
                        .allMatch(member -> OwnState.read(
                                member.member(),
                                TaskModule.NUMBER,
                                keys -> TaskTables.SESSIONS.all().isEmpty(keys)
                                        && TaskTables.NODES.all().isEmpty(keys)
                                        && TaskTables.DUE.all().isEmpty(keys)));
    }

    @Override
    public long check() {
        return hosts == 0 ? 0 : check.check();
    }
}
