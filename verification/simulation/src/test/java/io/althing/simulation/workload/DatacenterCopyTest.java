package io.althing.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.datacenter.CopyComparison;
import io.althing.feature.registry.state.datacenter.Datacenter;
import io.althing.feature.registry.state.datacenter.DatacenterRequest;
import io.althing.feature.registry.state.datacenter.DatacentersModule;
import io.althing.feature.registry.state.datacenter.DatacentersView;
import io.althing.feature.registry.state.datacenter.RegistryExport;
import io.althing.feature.registry.state.datacenter.RegistryLocation;
import io.althing.simulation.Simulation;
import io.althing.simulation.run.TraceListener;
import io.althing.simulation.script.SimulationScript;
import io.althing.store.StoreView;
import io.althing.store.command.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Copies the cluster's own registry, which other clients change, through all faults. Several members
/// write the copy at the same time, as after a change of the leader.
@Tag("extended")
class DatacenterCopyTest {
    private static final int SEEDS = 2 * Integer.getInteger("althing.effort", 1);
    private static final int OPERATIONS_MAX = 20;

    private static Command next(StoreView store, RandomGenerator random) {
        var known = new DatacentersView(store).find("dc2");
        long revision = known == null ? 0 : known.changeRevision();
        var copy = RegistryLocation.copyOf("dc2").view(store);
        if (known != null && copy.nodes().isEmpty() && random.nextInt(4) == 0) {
            return DatacentersModule.MACHINE.command(new DatacenterRequest.Forget("dc2", revision));
        }
        var page = RegistryExport.list(RegistryLocation.LOCAL.view(store), _ -> true, null);
        var comparison = new CopyComparison();
        List<RegistryOperation> changes = new ArrayList<>(comparison.changes(copy, page.operations()));
        changes.addAll(comparison.deletions(copy));
        var part = changes.subList(0, Math.min(changes.size(), OPERATIONS_MAX));
        return DatacentersModule.MACHINE.command(
                new DatacenterRequest.Update(new Datacenter("dc2", 1, store.revision(), 0, 0, ""), revision, part));
    }

    @Test
    void membersHaveEqualCopiesWithTheirInvariants() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            var result = Simulation.run(SimulationScript.draw(seed), TraceListener.NONE, DatacenterCopyTest::next);
            assertThat(result.failure()).as("seed %d", seed).isNull();
        }
    }
}
