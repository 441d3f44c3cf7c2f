package io.althing.protocol.consul.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.registry.service.RegistrationRules;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.feature.registry.state.model.TaggedAddress;
import io.althing.format.json.JsonTrees;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.JsonFields;
import io.netty.util.NetUtil;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Converts service instances to and from Consul's JSON, in the form that `/v1/agent/services` and
/// `/v1/health/service` return.
public final class ServiceJson {
    /// The fields that are stored as opaque JSON in a label, and returned to clients unchanged.
    private static final List<String> OPAQUE = List.of("Kind", "Proxy", "Connect", "SocketPath", "Ports", "Locality");

    private static final int PORT_MAX = 65_535;

    private ServiceJson() {}

    /// Returns the JSON of an instance, including `CreateIndex` and `ModifyIndex`.
    public static ObjectNode of(Registered<ServiceInstance> registered) {
        ObjectNode json = of(registered.value().definition());
        for (String field : List.of("Proxy", "Connect")) {
            if (!json.has(field)) {
                json.set(field, JsonTrees.object());
            }
        }
        json.put("CreateIndex", registered.createRevision());
        json.put("ModifyIndex", registered.changeRevision());
        return json;
    }

    public static ObjectNode of(Instance instance) {
        ObjectNode json = RegistrationRules.consulFields(instance);
        json.put("ID", instance.id().name());
        json.put("Service", instance.service());
        json.set("Tags", JsonTrees.array(instance.tags()));
        json.set("Meta", labels(instance));
        json.put("Port", instance.port());
        json.put("Address", instance.address());
        if (!instance.taggedAddresses().isEmpty()) {
            json.set("TaggedAddresses", taggedAddresses(instance));
        }
        json.set("Weights", weights(instance));
        json.put("EnableTagOverride", instance.isTagOverrideEnabled());
        return json;
    }

    /// Returns the JSON of an instance in the form of `/v1/catalog/service`, where the instance's
    /// fields have the prefix `Service`.
    ///
    /// @param node the JSON of the instance's node
    public static ObjectNode ofCatalog(Registered<ServiceInstance> registered, ObjectNode node) {
        ObjectNode service = of(registered);
        var json = JsonTrees.object();
        for (String field : List.of("ID", "Node", "Address", "Datacenter", "TaggedAddresses")) {
            json.set(field, node.get(field));
        }
        json.set("NodeMeta", node.get("Meta"));
        json.set("ServiceName", service.remove("Service"));
        json.set("CreateIndex", service.remove("CreateIndex"));
        json.set("ModifyIndex", service.remove("ModifyIndex"));
        service.forEachEntry((field, value) -> json.set("Service" + field, value));
        return json;
    }

    private static ObjectNode labels(Instance instance) {
        ObjectNode labels = JsonTrees.object(instance.labels());
        labels.remove(RegistrationRules.CONSUL_LABEL);
        return labels;
    }

    private static ObjectNode taggedAddresses(Instance instance) {
        var json = JsonTrees.object();
        instance.taggedAddresses()
                .forEach((name, tagged) ->
                        json.putObject(name).put("Address", tagged.address()).put("Port", tagged.port()));
        return json;
    }

    private static ObjectNode weights(Instance instance) {
        return JsonTrees.object().put("Passing", instance.passingWeight()).put("Warning", instance.warningWeight());
    }

    /// Parses the registration of a service instance.
    ///
    /// @param name the field that holds the service name: `Name` in the agent's API, and `Service`
    ///     elsewhere
    /// @throws ApiException if the registration is not valid
    public static Instance parse(JsonFields fields, String node, String name) {
        String service = NameRules.checked("service name", fields.text(name));
        String id = fields.text("ID");
        JsonFields weights = fields.object("Weights");
        if (weights != null && weights.number("Passing", 1) == 0 && weights.number("Warning", 1) == 0) {
            // Go clients send zeros for fields that are not set.
            weights = null;
        }
        return new Instance(
                new InstanceId(node, id.isEmpty() ? service : NameRules.checked("service ID", id)),
                service,
                fields.text("Address"),
                within("Port", fields.number("Port", 0)),
                fields.texts("Tags"),
                parseLabels(fields),
                parseTaggedAddresses(fields),
                weights == null ? 1 : within("Weights.Passing", weights.number("Passing", 1)),
                weights == null ? 1 : within("Weights.Warning", weights.number("Warning", 1)),
                fields.flag("EnableTagOverride"));
    }

    /// Adds the tagged addresses that Consul's agent derives from an instance's IP address.
    public static Instance withDefaultAddresses(Instance instance) {
        boolean isIpv4 = NetUtil.isValidIpV4Address(instance.address());
        if (!isIpv4 && !NetUtil.isValidIpV6Address(instance.address())) {
            return instance;
        }
        var addresses = new TreeMap<>(instance.taggedAddresses());
        for (String network : List.of("lan_ipv", "wan_ipv")) {
            addresses.putIfAbsent(network + (isIpv4 ? 4 : 6), new TaggedAddress(instance.address(), instance.port()));
        }
        return new Instance(
                instance.id(),
                instance.service(),
                instance.address(),
                instance.port(),
                instance.tags(),
                instance.labels(),
                addresses,
                instance.passingWeight(),
                instance.warningWeight(),
                instance.isTagOverrideEnabled());
    }

    private static int within(String what, int number) {
        if (number < 0 || number > PORT_MAX) {
            throw ApiException.badRequest("Invalid " + what + ": it must be from 0 to " + PORT_MAX + ", not " + number);
        }
        return number;
    }

    private static SortedMap<String, String> parseLabels(JsonFields fields) {
        var labels = new TreeMap<>(fields.textEntries("Meta"));
        labels.remove(RegistrationRules.CONSUL_LABEL);
        var opaque = JsonTrees.object();
        for (String field : OPAQUE) {
            JsonNode value = fields.value(field);
            if (value != null && !JsonTrees.write(value).equals("\"\"")) {
                opaque.set(field, value);
            }
        }
        if (!opaque.isEmpty()) {
            labels.put(RegistrationRules.CONSUL_LABEL, JsonTrees.write(opaque));
        }
        return labels;
    }

    private static SortedMap<String, TaggedAddress> parseTaggedAddresses(JsonFields fields) {
        var addresses = new TreeMap<String, TaggedAddress>();
        fields.entries("TaggedAddresses").forEach((name, value) -> {
            var address = JsonFields.of(value.isNull() ? JsonTrees.object() : value, "TaggedAddresses." + name);
            addresses.put(name, new TaggedAddress(address.text("Address"), within("Port", address.number("Port", 0))));
        });
        return addresses;
    }
}
