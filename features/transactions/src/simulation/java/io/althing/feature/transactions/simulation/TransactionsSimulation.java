package io.althing.feature.transactions.simulation;

import io.althing.simulation.FeatureSimulation;
import io.althing.simulation.Workload;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.workload.Visitor;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/// Adds transactions across services, and the command `commit`, to the simulator.
public final class TransactionsSimulation implements FeatureSimulation {
    @Override
    public Visitor visitor() {
        return new TransactionsVisitor();
    }

    @Override
    public Workload workload(WorkloadContext context) {
        return new ClusterTransactions(
                context.scheduler(),
                context.cluster(),
                context.recorder(),
                context.conditions().transactionClients());
    }

    @Override
    public Map<String, ToIntFunction<List<String>>> commands(PrintStream out) {
        return Map.of("commit", new CommitCommand(out)::run);
    }
}
