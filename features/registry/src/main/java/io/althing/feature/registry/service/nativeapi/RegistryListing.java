package io.althing.feature.registry.service.nativeapi;

import io.althing.api.v1.FailingCheck;
import io.althing.api.v1.ListInstancesResponse;
import io.althing.api.v1.ListNodesResponse;
import io.althing.api.v1.ListServicesResponse;
import io.althing.api.v1.ListedNode;
import io.althing.api.v1.ListedService;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.Node;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Builds the lists of services, nodes and instances from one state of the store.
///
/// @param mayRead tests whether the caller may read the key of a service or node
record RegistryListing(RegistryView registry, long staleMillis, Predicate<Bytes> mayRead, InstanceMessages messages) {

    ListServicesResponse services(String prefix) {

        var response = ListServicesResponse.newBuilder()
                .setRevision(registry.revision())
                .setStaleMillis(staleMillis);
        Predicate<String> isWanted = name -> name.startsWith(prefix) && mayRead.test(RegistryView.serviceName(name));
        registry.services(isWanted).forEach((name, tags) -> {
            var instances = registry.instances(name);
            response.addServices(ListedService.newBuilder()
                    .setName(name)
                    .addAllTags(tags)
                    .setInstances(instances.size())
                    .setAvailable((int) instances.stream()
                            .filter(each -> each.value().isAvailable())
                            .count()));
        });
        return response.build();
    }

    /// Returns the nodes that the caller may read.
    ///
    /// @param label the name of a label that the nodes must have; empty for all nodes
    ListNodesResponse nodes(String label) {

        var response = ListNodesResponse.newBuilder().setRevision(registry.revision());
        for (Registered<Node> each : registry.nodes(name -> mayRead.test(RegistryView.nodeName(name)))) {
            Node node = each.value();
            if (label.isEmpty() || node.labels().containsKey(label)) {
                response.addNodes(node(node));
            }
        }
        return response.build();
    }

    private ListedNode node(Node node) {
        var message = ListedNode.newBuilder()
                .setName(node.name())
                .setAddress(node.address())
                .putAllLabels(node.labels())
                .setInstances(registry.instanceCountOn(node.name()));
        Health worst = Health.PASSING;
        for (Registered<Check> each : registry.checksOfNode(node.name())) {
            Health health = each.value().health();
            if (health != Health.PASSING) {
                message.addFailing(failing(each.value()));
            }
            worst = health.compareTo(worst) > 0 ? health : worst;
        }
        return message.setHealth(InstanceMessages.message(worst)).build();
    }

    private static FailingCheck failing(Check check) {
        return FailingCheck.newBuilder()
                .setNode(check.id().node())
                .setInstance(check.instance())
                .setTitle(check.title())
                .setHealth(InstanceMessages.message(check.health()))
                .setOutput(check.output())
                .setNotes(check.notes())
                .build();
    }

    ListInstancesResponse instances(String service) {
        List<Registered<ServiceInstance>> instances = registry.instances(service);
        var response = ListInstancesResponse.newBuilder()
                .addAllAdjusted(registry.adjustedInstances(service).stream()
                        .map(InstanceMessages::message)
                        .toList())
                .setRevision(registry.revision())
                .setStaleMillis(staleMillis);
        instances.forEach(each -> response.addInstances(messages.message(each)));
        // Only the nodes of unhealthy instances can have a relevant failing check.
        Set<InstanceId> unhealthy = instances.stream()
                .map(Registered::value)
                .filter(each -> each.health() != Health.PASSING)
                .map(each -> each.definition().id())
                .collect(Collectors.toSet());
        var nodes = unhealthy.stream().map(InstanceId::node).distinct();
        for (Registered<Check> each : registry.checks(nodes, unhealthy.stream())) {
            Check check = each.value();
            if (check.health() != Health.PASSING) {
                boolean isShown = !check.instance().isEmpty()
                        || mayRead.test(RegistryView.nodeName(check.id().node()));
                response.addFailing(failing(isShown ? check : check.withoutDetails()));
            }
        }
        return response.build();
    }
}
