package io.althing.feature.registry.state.datacenter;

import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.Node;
import io.althing.feature.registry.state.model.ServiceInstance;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/// Computes the operations that make a copy equal to its source, from the description that
/// [RegistryExport] produces. It produces no operations for records that are equal already. Not
/// thread-safe.
public final class CopyComparison {
    static final Comparator<InstanceId> BY_NAME =
            Comparator.comparing(InstanceId::node).thenComparing(InstanceId::name);

    /// The instances and nodes that the source has described so far. A node is stored as an id with
    /// an empty name.
    private final TreeSet<InstanceId> seen = new TreeSet<>(BY_NAME);

    /// Returns the operations that update the copy to match one response of the source.
    public List<RegistryOperation> changes(RegistryView copy, List<RegistryOperation> source) {
        var difference = new Difference(copy);
        source.forEach(difference::add);
        seen.addAll(difference.described);
        return difference.operations();
    }

    /// Returns the operations that delete every node and instance that was not passed to
    /// [#changes]. Call this after the last page of a complete list.
    public List<RegistryOperation> deletions(RegistryView copy) {
        var deletions = new ArrayList<RegistryOperation>();
        for (Registered<Node> node : copy.nodes()) {
            String name = node.value().name();
            if (!seen.contains(new InstanceId(name, ""))) {
                deletions.add(new RegistryOperation.DeleteNode(name, RegistryOperation.ANY));
                continue;
            }
            for (Registered<ServiceInstance> instance : copy.instancesOn(name)) {
                var id = instance.value().definition().id();
                if (!seen.contains(id)) {
                    deletions.add(new RegistryOperation.DeleteInstance(id, RegistryOperation.ANY));
                }
            }
        }
        return deletions;
    }

    /// The differences between the copy and one response of the source.
    private static final class Difference {
        private final RegistryView copy;

        /// The nodes and instances that the response describes. It contains all their checks.
        private final TreeSet<InstanceId> described = new TreeSet<>(BY_NAME);

        private final TreeSet<CheckId> checks =
                new TreeSet<>(Comparator.comparing(CheckId::node).thenComparing(CheckId::name));
        private final TreeSet<InstanceId> deletedInstances = new TreeSet<>(BY_NAME);
        private final TreeSet<String> deletedNodes = new TreeSet<>();
        private final List<RegistryOperation> puts = new ArrayList<>();

        Difference(RegistryView copy) {
            this.copy = copy;
        }

        void add(RegistryOperation operation) {
            switch (operation) {
                case RegistryOperation.PutNode(var node, var _) -> {
                    described.add(new InstanceId(node.name(), ""));
                    var known = copy.node(node.name());
                    if (known == null || !known.value().equals(node)) {
                        puts.add(new RegistryOperation.PutNode(node, RegistryOperation.ANY));
                    }
                }
                case RegistryOperation.PutInstance put -> {
                    var id = put.instance().id();
                    described.add(id);
                    var known = copy.instance(id);
                    if (known == null
                            || !known.value().definition().equals(put.instance())
                            || known.value().state() != put.state()) {
                        puts.add(new RegistryOperation.PutInstance(
                                put.instance(), put.state(), 0, RegistryOperation.ANY));
                    }
                }
                case RegistryOperation.PutCheck(var check, var _) -> {
                    checks.add(check.id());
                    var known = copy.check(check.id());
                    if (known == null || !known.value().equals(check)) {
                        puts.add(new RegistryOperation.PutCheck(check, RegistryOperation.ANY));
                    }
                }
                case RegistryOperation.DeleteInstance(var id, var _) -> deletedInstances.add(id);
                case RegistryOperation.DeleteNode(var node, var _) -> deletedNodes.add(node);
                default -> {
                    // RegistryExport.decode rejects all other operations.
                }
            }
        }

        /// Returns the operations that update the copy. Instances and nodes are deleted first,
        /// because a new record may have the name of a deleted one.
        List<RegistryOperation> operations() {
            var operations = new ArrayList<RegistryOperation>();
            for (InstanceId id : deletedInstances) {
                if (copy.instance(id) != null && !deletedNodes.contains(id.node())) {
                    operations.add(new RegistryOperation.DeleteInstance(id, RegistryOperation.ANY));
                }
            }
            for (String node : deletedNodes) {
                if (copy.node(node) != null) {
                    operations.add(new RegistryOperation.DeleteNode(node, RegistryOperation.ANY));
                }
            }
            operations.addAll(puts);
            for (InstanceId id : described) {
                for (Registered<Check> check : copy.checks(id)) {
                    if (!checks.contains(check.value().id())) {
                        operations.add(
                                new RegistryOperation.DeleteCheck(check.value().id(), RegistryOperation.ANY));
                    }
                }
            }
            return operations;
        }
    }
}
