package io.althing.feature.registry.simulation;

import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.Node;
import io.althing.simulation.workload.Visit;
import io.althing.simulation.workload.Visitor;
import java.util.List;
import java.util.TreeMap;

/// Registers a new service on a shared node, as the SDK and Nacos' clients do, and abandons it.
final class RegistryVisitor implements Visitor {

    /// The limit of the table `epochs`, which gets a row for each leader that changes the registry.
    private static final int EPOCHS_MAX = 256;

    @Override
    public void fillLimitedTables(Visit visit) {
        for (int i = 0; i < EPOCHS_MAX; i++) {
            visit.changeLeader();
            var node = new Node("moving", "", "192.0.2." + i, new TreeMap<>(), new TreeMap<>());
            visit.write(
                    RegistryModule.MACHINE,
                    RegistryRequest.of(new RegistryOperation.PutNode(node, RegistryOperation.ANY)));
        }
    }

    @Override
    public void visit(Visit visit) {
        String service = visit.name("preview");
        var id = new InstanceId("nacos-" + service, "192.0.2.1:80");
        var instance = new Instance(
                id, service, "192.0.2.1", 80, List.of(service), new TreeMap<>(), new TreeMap<>(), 1, 1, false);
        var check = new CheckId(id.node(), "ready");
        visit.write(
                RegistryModule.MACHINE,
                RegistryRequest.of(
                        new RegistryOperation.PutNode(Node.shared(id.node()), RegistryOperation.ANY),
                        new RegistryOperation.PutInstance(
                                instance, InstanceState.UP, visit.lease(), RegistryOperation.ANY),
                        new RegistryOperation.PutCheck(
                                new Check(check, "", id.name(), Health.PASSING, "", "", CheckDefinition.REPORTED),
                                RegistryOperation.ANY)));
        visit.write(
                RegistryModule.MACHINE,
                RegistryRequest.of(
                        new RegistryOperation.ReportHealth(check, Health.CRITICAL, "refused"),
                        new RegistryOperation.OverrideState(id, InstanceState.DOWN)));
    }
}
