package io.althing.protocol.consul.query;

import io.althing.feature.consul.state.PreparedQuery;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.feature.registry.state.model.Node;
import io.althing.feature.registry.state.model.ServiceInstance;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;

/// Finds the instances that a prepared query describes.
record InstanceSearch(RegistryView registry, PreparedQuery.Target target, Predicate<String> isReadable) {
    /// Returns the matching instances in random order, except that those on the node `near` come
    /// first.
    ///
    /// @param near the name of the preferred node, or an empty string for none
    List<Registered<ServiceInstance>> find(String near) {
        List<Registered<ServiceInstance>> found = new ArrayList<>();
        var instances = registry.spellingsOfService(target.service()).stream()
                .filter(isReadable)
                .flatMap(service -> registry.instances(service).stream())
                .toList();
        for (Registered<ServiceInstance> instance : instances) {
            var id = instance.value().definition().id();
            var node = registry.node(id.node());
            if (node != null
                    && isDescribed(node.value(), instance.value())
                    && isHealthy(instance.value(), node.value(), registry.checks(id))
                    && isHealthy(instance.value(), node.value(), registry.checks(new InstanceId(id.node(), "")))) {
                found.add(instance);
            }
        }
        Collections.shuffle(found, ThreadLocalRandom.current());
        found.sort(Comparator.comparing(
                instance -> !instance.value().definition().id().node().equalsIgnoreCase(near)));
        return found;
    }

    private boolean isDescribed(Node node, ServiceInstance instance) {
        var definition = instance.definition();
        return instance.state() == InstanceState.UP
                && target.tags().stream().allMatch(tag -> hasTag(definition.tags(), tag))
                && contains(node.labels(), target.nodeMeta())
                && contains(definition.labels(), target.serviceMeta());
    }

    private static boolean hasTag(List<String> tags, String required) {
        return required.startsWith("!")
                ? tags.stream().noneMatch(required.substring(1)::equalsIgnoreCase)
                : tags.stream().anyMatch(required::equalsIgnoreCase);
    }

    private static boolean contains(Map<String, String> labels, Map<String, String> required) {
        return labels.entrySet().containsAll(required.entrySet());
    }

    private boolean isHealthy(ServiceInstance instance, Node node, List<Registered<Check>> checks) {
        return checks.stream()
                .map(Registered::value)
                .filter(check -> !MemberCheck.isIgnoredBy(instance.definition(), node, check))
                .filter(check -> !target.ignoredChecks().contains(check.id().name()))
                .allMatch(check ->
                        check.health() == Health.PASSING || check.health() == Health.WARNING && !target.onlyPassing());
    }
}
