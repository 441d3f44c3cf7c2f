package io.althing.protocol.consul.registry;

import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.Node;

/// Rewrites the names of nodes, instances and checks to the spelling under which they are already
/// registered. Consul's catalog ignores the case of names, but the registry does not.
public record KnownSpellings(RegistryView view) {
    public Node of(Node node) {
        return new Node(
                view.spellingOfNode(node.name()), node.id(), node.address(), node.taggedAddresses(), node.labels());
    }

    public Instance of(Instance instance) {
        return new Instance(
                view.spelling(instance.id()),
                instance.service(),
                instance.address(),
                instance.port(),
                instance.tags(),
                instance.labels(),
                instance.taggedAddresses(),
                instance.passingWeight(),
                instance.warningWeight(),
                instance.isTagOverrideEnabled());
    }

    public Check of(Check check) {
        return new Check(
                view.spelling(check.id()),
                check.title(),
                view.spelling(new InstanceId(check.id().node(), check.instance()))
                        .name(),
                check.health(),
                check.output(),
                check.notes(),
                check.definition());
    }

    /// Rewrites the names in a put or delete operation. Other operations are returned unchanged.
    public RegistryOperation of(RegistryOperation operation) {
        return switch (operation) {
            case RegistryOperation.PutNode(var node, var ifRevision) ->
                new RegistryOperation.PutNode(of(node), ifRevision);
            case RegistryOperation.PutInstance(var instance, var state, var lease, var ifRevision) ->
                new RegistryOperation.PutInstance(of(instance), state, lease, ifRevision);
            case RegistryOperation.PutCheck(var check, var ifRevision) ->
                new RegistryOperation.PutCheck(of(check), ifRevision);
            case RegistryOperation.DeleteNode(var node, var ifRevision) ->
                new RegistryOperation.DeleteNode(view.spellingOfNode(node), ifRevision);
            case RegistryOperation.DeleteInstance(var id, var ifRevision) ->
                new RegistryOperation.DeleteInstance(view.spelling(id), ifRevision);
            case RegistryOperation.DeleteCheck(var id, var ifRevision) ->
                new RegistryOperation.DeleteCheck(view.spelling(id), ifRevision);
            default -> operation;
        };
    }
}
