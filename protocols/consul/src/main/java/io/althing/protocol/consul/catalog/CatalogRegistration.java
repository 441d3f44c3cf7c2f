package io.althing.protocol.consul.catalog;

import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.Node;
import io.althing.format.json.JsonTrees;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.JsonFields;
import io.althing.protocol.consul.json.BodySchema;
import io.althing.protocol.consul.json.CheckJson;
import io.althing.protocol.consul.json.NodeJson;
import io.althing.protocol.consul.json.ServiceJson;
import io.althing.protocol.consul.registry.KnownSpellings;
import io.althing.protocol.consul.registry.RegistrationPermissions;
import io.althing.protocol.consul.registry.RegistryChanges;
import io.althing.protocol.consul.registry.RegistryProposer;
import java.util.List;
import java.util.function.BiConsumer;

/// Registers and deregisters nodes, services and checks directly in the catalog. This is for those
/// that no agent manages, such as external services.
final class CatalogRegistration {
    private CatalogRegistration() {}

    static void register(ApiCall call) {
        JsonFields fields = BodySchema.CATALOG_REGISTRATION.read(call);
        checkDatacenter(call, fields);
        boolean isNodeKept = fields.flag("SkipNodeUpdate");
        Node described = isNodeKept ? NodeJson.parseIncomplete(fields, "NodeMeta") : NodeJson.parse(fields, "NodeMeta");
        String node = described.name();
        JsonFields service = fields.object("Service");
        var instance = service == null ? null : ServiceJson.parse(service, node, "Service");
        var checks = fields.objects("Checks").stream()
                .map(check -> CheckJson.parseForCatalog(check, node))
                .toList();
        JsonFields single = fields.object("Check");
        var check = single == null ? null : CheckJson.parseForCatalog(single, node);
        BiConsumer<RegistryChanges, String> register = (changes, agentNode) -> {
            RegistrationPermissions.refuseForeign(call, changes.view(), node, agentNode, List.of());
            var spellings = new KnownSpellings(changes.view());
            if (!isNodeKept || changes.view().node(changes.view().spellingOfNode(node)) == null) {
                changes.put(withKnownId(spellings.of(described), changes.view()));
            }
            if (instance != null) {
                changes.put(spellings.of(instance));
            }
            checks.forEach(each -> changes.put(spellings.of(each)));
            if (check != null) {
                changes.put(spellings.of(check));
            }
            changes.write(() -> call.respond(JsonTrees.of(true)));
        };
        RegistrationPermissions.findAgentNode(
                call, agentNode -> RegistryChanges.read(call, changes -> register.accept(changes, agentNode)));
    }

    /// Returns the node with its existing ID filled in, if the registration has no ID.
    private static Node withKnownId(Node node, RegistryView view) {
        var known = view.node(node.name());
        return known == null || !node.id().isEmpty()
                ? node
                : new Node(node.name(), known.value().id(), node.address(), node.taggedAddresses(), node.labels());
    }

    private static void checkDatacenter(ApiCall call, JsonFields fields) {
        String datacenter = fields.text("Datacenter");
        if (!datacenter.isEmpty()
                && !datacenter.equalsIgnoreCase(call.environment().datacenter())) {
            throw new ApiException(500, "No path to datacenter");
        }
    }

    /// Removes a check, a service instance, or a node with everything on it. It also succeeds if
    /// the target does not exist.
    static void deregister(ApiCall call) {
        JsonFields fields = BodySchema.CATALOG_DEREGISTRATION.read(call);
        checkDatacenter(call, fields);
        String node = fields.text("Node");
        if (node.isEmpty()) {
            throw ApiException.badRequest("Must provide node");
        }
        RegistryOperation operation;
        if (!fields.text("ServiceID").isEmpty()) {
            var instance = new InstanceId(node, fields.text("ServiceID"));
            operation = new RegistryOperation.DeleteInstance(instance, RegistryOperation.ANY);
        } else if (!fields.text("CheckID").isEmpty()) {
            var check = new CheckId(node, fields.text("CheckID"));
            operation = new RegistryOperation.DeleteCheck(check, RegistryOperation.ANY);
        } else {
            operation = new RegistryOperation.DeleteNode(node, RegistryOperation.ANY);
        }
        Runnable done = () -> call.respond(JsonTrees.of(true));
        call.read(store -> {
            var spellings = new KnownSpellings(call.registry().view(store));
            RegistryProposer.write(call, List.of(spellings.of(operation)), done, _ -> done.run());
        });
    }
}
