package io.althing.protocol.consul.json;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.althing.feature.registry.service.RegistrationRules;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.feature.registry.state.model.TaggedAddress;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.JsonFields;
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
    public static JsonObject of(Registered<ServiceInstance> registered) {
        JsonObject json = of(registered.value().definition());
        for (String field : List.of("Proxy", "Connect")) {
            if (!json.has(field)) {
                json.add(field, new JsonObject());
            }
        }
        json.addProperty("CreateIndex", registered.createRevision());
        json.addProperty("ModifyIndex", registered.changeRevision());
        return json;
    }

    public static JsonObject of(Instance instance) {
        JsonObject json = RegistrationRules.consulFields(instance);
        json.addProperty("ID", instance.id().name());
        json.addProperty("Service", instance.service());
        json.add("Tags", JsonLists.of(instance.tags()));
        json.add("Meta", labels(instance));
        json.addProperty("Port", instance.port());
        json.addProperty("Address", instance.address());
        if (!instance.taggedAddresses().isEmpty()) {
            json.add("TaggedAddresses", taggedAddresses(instance));
        }
        json.add("Weights", weights(instance));
        json.addProperty("EnableTagOverride", instance.isTagOverrideEnabled());
        return json;
    }

    /// Returns the JSON of an instance in the form of `/v1/catalog/service`, where the instance's
    /// fields have the prefix `Service`.
    ///
    /// @param node the JSON of the instance's node
    public static JsonObject ofCatalog(Registered<ServiceInstance> registered, JsonObject node) {
        JsonObject service = of(registered);
        var json = new JsonObject();
        for (String field : List.of("ID", "Node", "Address", "Datacenter", "TaggedAddresses")) {
            json.add(field, node.get(field));
        }
        json.add("NodeMeta", node.get("Meta"));
        json.add("ServiceName", service.remove("Service"));
        json.add("CreateIndex", service.remove("CreateIndex"));
        json.add("ModifyIndex", service.remove("ModifyIndex"));
        service.asMap().forEach((field, value) -> json.add("Service" + field, value));
        return json;
    }

    private static JsonObject labels(Instance instance) {
        JsonObject labels = JsonLists.of(instance.labels());
        labels.remove(RegistrationRules.CONSUL_LABEL);
        return labels;
    }

    private static JsonObject taggedAddresses(Instance instance) {
        var json = new JsonObject();
        instance.taggedAddresses().forEach((name, tagged) -> {
            var address = new JsonObject();
            address.addProperty("Address", tagged.address());
            address.addProperty("Port", tagged.port());
            json.add(name, address);
        });
        return json;
    }

    private static JsonObject weights(Instance instance) {
        var json = new JsonObject();
        json.addProperty("Passing", instance.passingWeight());
        json.addProperty("Warning", instance.warningWeight());
        return json;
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

    private static int within(String what, int number) {
        if (number < 0 || number > PORT_MAX) {
            throw ApiException.badRequest("Invalid " + what + ": it must be from 0 to " + PORT_MAX + ", not " + number);
        }
        return number;
    }

    private static SortedMap<String, String> parseLabels(JsonFields fields) {
        var labels = new TreeMap<>(fields.textEntries("Meta"));
        labels.remove(RegistrationRules.CONSUL_LABEL);
        var opaque = new JsonObject();
        for (String field : OPAQUE) {
            JsonElement value = fields.value(field);
            if (value != null && !value.toString().equals("\"\"")) {
                opaque.add(field, value);
            }
        }
        if (!opaque.isEmpty()) {
            labels.put(RegistrationRules.CONSUL_LABEL, opaque.toString());
        }
        return labels;
    }

    private static SortedMap<String, TaggedAddress> parseTaggedAddresses(JsonFields fields) {
        var addresses = new TreeMap<String, TaggedAddress>();
        fields.entries("TaggedAddresses").forEach((name, value) -> {
            var address = JsonFields.of(value.isJsonNull() ? new JsonObject() : value, "TaggedAddresses." + name);
            addresses.put(name, new TaggedAddress(address.text("Address"), within("Port", address.number("Port", 0))));
        });
        return addresses;
    }
}
