package io.althing.protocol.consul.kv;

import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.Node;
import io.althing.feature.registry.state.model.ServiceInstance;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Shows the registry as it will be after some operations of a transaction, if they succeed. Names
/// are looked up in any case.
///
/// @param changes the operations so far, with the spellings of `view`
record RegistryPreview(RegistryView view, List<RegistryOperation> changes) {
    /// Stands for the revision of the transaction, which is not known yet.
    static final long PENDING = -1;

    RegistryPreview {
        changes = List.copyOf(changes);
    }

    @Nullable
    Registered<Node> node(String name) {
        String known = view.spellingOfNode(name);
        Registered<Node> found = view.node(known);
        for (RegistryOperation change : changes) {
            if (change instanceof RegistryOperation.PutNode(var node, var _)
                    && node.name().equals(known)) {
                found = replaced(found, node);
            } else if (deletesNode(change, known)) {
                found = null;
            }
        }
        return found;
    }

    @Nullable
    Registered<Node> nodeWithId(String id) {
        var added = changes.stream()
                .flatMap(
                        each -> each instanceof RegistryOperation.PutNode put ? Stream.of(put.node()) : Stream.empty());
        return Stream.concat(added, view.nodes().stream().map(Registered::value))
                .filter(node -> node.id().equalsIgnoreCase(id))
                .flatMap(node -> Stream.ofNullable(node(node.name())))
                .filter(node -> node.value().id().equalsIgnoreCase(id))
                .findFirst()
                .orElse(null);
    }

    /// Returns an instance. Only its definition is meaningful, because a result shows nothing else.
    @Nullable
    Registered<ServiceInstance> instance(InstanceId id) {
        InstanceId known = view.spelling(id);
        Registered<ServiceInstance> found = view.instance(known);
        for (RegistryOperation change : changes) {
            if (change instanceof RegistryOperation.PutInstance put
                    && put.instance().id().equals(known)) {
                found = replaced(found, new ServiceInstance(put.instance(), "", put.state(), Health.PASSING, 0, false));
            } else if (deletesInstance(change, known)) {
                found = null;
            }
        }
        return found;
    }

    @Nullable
    Registered<Check> check(CheckId id) {
        CheckId known = view.spelling(id);
        Registered<Check> found = view.check(known);
        for (RegistryOperation change : changes) {
            if (change instanceof RegistryOperation.PutCheck(var check, var _)
                    && check.id().equals(known)) {
                found = replaced(found, check);
            } else if (found != null && deletesCheck(change, found.value())) {
                found = null;
            }
        }
        return found;
    }

    private static <T> Registered<T> replaced(@Nullable Registered<T> old, T value) {
        return new Registered<>(value, old == null ? PENDING : old.createRevision(), PENDING);
    }

    private static boolean deletesNode(RegistryOperation change, String node) {
        return change instanceof RegistryOperation.DeleteNode delete
                && delete.node().equals(node);
    }

    private static boolean deletesInstance(RegistryOperation change, InstanceId id) {
        return deletesNode(change, id.node())
                || change instanceof RegistryOperation.DeleteInstance delete
                        && delete.instance().equals(id);
    }

    private static boolean deletesCheck(RegistryOperation change, Check check) {
        return deletesInstance(change, new InstanceId(check.id().node(), check.instance()))
                || change instanceof RegistryOperation.DeleteCheck delete
                        && delete.check().equals(check.id());
    }
}
