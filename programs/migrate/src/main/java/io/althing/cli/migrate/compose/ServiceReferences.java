package io.althing.cli.migrate.compose;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;

/// Rewrites `depends_on`, `links` and `network_mode` of an application's service in a Compose file,
/// so that they name Althing instead of the services that Althing replaces.
final class ServiceReferences {
    private static final String SHARED_NETWORK = "service:";

    private final Map<String, ComposeService> replaced = new LinkedHashMap<>();

    ServiceReferences(ServiceSelection selection) {
        selection.replaced().forEach(each -> replaced.put(each.name(), each));
    }

    /// Edits only the service's own mapping, because other services may share the values below it.
    void rewrite(ComposeService service, MappingNode definition) {
        List<Node> links = new ArrayList<>();
        boolean hasLink = false;
        for (Node link : Nodes.items(service.own("links"))) {
            String[] parts = service.text(link).split(":", 2);
            boolean isReplaced = replaced.containsKey(parts[0]);
            links.add(isReplaced ? Nodes.string(AlthingService.NAME + ":" + parts[parts.length - 1]) : link);
            hasLink |= isReplaced;
        }
        if (hasLink) {
            Nodes.put(definition, "links", Nodes.sequence(links));
        }
        String mode = service.text(service.own("network_mode"));
        if (mode.startsWith(SHARED_NETWORK) && replaced.containsKey(mode.substring(SHARED_NETWORK.length()))) {
            Nodes.put(definition, "network_mode", Nodes.string(SHARED_NETWORK + AlthingService.NAME));
        }
        Map<String, Map<String, Node>> dependencies = service.named(service.own("depends_on"));
        if (dependencies.keySet().stream().anyMatch(replaced::containsKey)) {
            Nodes.put(definition, "depends_on", rewritten(service, dependencies));
        }
    }

    /// A service waits until the member is healthy, which includes loading the initial data. It
    /// also inherits what the replaced services waited for: an application that waited only for
    /// Nacos thereby waited for the database too.
    private Node rewritten(ComposeService service, Map<String, Map<String, Node>> dependencies) {
        Map<String, Node> result = new LinkedHashMap<>();
        Map<String, Node> onAlthing = new LinkedHashMap<>(Map.of("condition", Nodes.plain("service_healthy")));
        Set<String> visited = new HashSet<>();
        boolean isRequired = false;
        for (Map.Entry<String, Map<String, Node>> each : dependencies.entrySet()) {
            if (!replaced.containsKey(each.getKey())) {
                result.put(each.getKey(), longForm(each.getValue()));
                continue;
            }
            if (service.text(each.getValue().get("restart")).equals("true")) {
                onAlthing.put("restart", Nodes.plain("true"));
            }
            if (!service.text(each.getValue().get("required")).equals("false")) {
                isRequired = true;
                inherit(each.getKey(), visited, result);
            }
        }
        if (!isRequired) {
            onAlthing.put("required", Nodes.plain("false"));
        }
        result.put(AlthingService.NAME, Nodes.mapping(onAlthing));
        return Nodes.mapping(result);
    }

    private void inherit(String name, Set<String> visited, Map<String, Node> result) {
        ComposeService gone = replaced.get(name);
        if (gone != null && visited.add(name)) {
            gone.dependencies().forEach((next, options) -> {
                if (replaced.containsKey(next)) {
                    inherit(next, visited, result);
                } else {
                    result.putIfAbsent(next, longForm(options));
                }
            });
        }
    }

    private static Node longForm(Map<String, Node> options) {
        Map<String, Node> keys = new LinkedHashMap<>();
        keys.put("condition", Nodes.plain("service_started"));
        // Copies keep the library from inventing an anchor for a value that is now used twice.
        options.forEach((key, value) -> keys.put(key, Nodes.plain(Nodes.text(value))));
        return Nodes.mapping(keys);
    }
}
