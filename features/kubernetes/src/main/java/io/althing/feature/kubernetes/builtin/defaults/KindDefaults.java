package io.althing.feature.kubernetes.builtin.defaults;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.api.mapping.PackagedFiles;
import io.althing.feature.kubernetes.builtin.field.ObjectField;
import io.althing.feature.kubernetes.builtin.field.SchemaWalk;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.schema.TypeSchema;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;

/// Sets the defaults of a built-in object. They have three sources: the schema, the constants in
/// `defaults.json`, and code for the defaults that depend on other fields.
public final class KindDefaults {
    private static final JsonNode CONSTANTS =
            ObjectJson.parse(PackagedFiles.bytes(KindDefaults.class, "defaults.json"));

    private KindDefaults() {}

    public static void set(TypeSchema schema, ObjectNode object) {
        schema.setDefaults(object);
        SchemaWalk.walk(schema, ObjectField.root(object, null), (definition, type, part) -> {
            var node = (ObjectNode) part.node();
            if (definition.equals("flowcontrol.FlowSchemaSpec") || definition.endsWith(".QueuingConfiguration")) {
                // The numbers of these types are not optional, so 0 asks for the default.
                node.properties()
                        .removeIf(each ->
                                each.getValue().isNumber() && each.getValue().asLong() == 0);
            }
            CONSTANTS.path(definition).properties().forEach(each -> {
                // In an optional field an empty text is a value, which validation then rejects.
                if (!node.path(each.getKey()).isTextual()
                        || !type.fieldOrAny(each.getKey()).tag().isPointer()) {
                    fill(node, each.getKey(), each.getValue());
                }
            });
            setDependent(definition, node);
            normalize(definition, node);
            WorkloadDefaults.set(definition, node);
            return field -> !field.equals("metadata");
        });
    }

    /// Returns whether a value is the constant default of a definition's field.
    public static boolean isDefault(String definition, String field, JsonNode value) {
        return CONSTANTS.path(definition).path(field).equals(value);
    }

    private static void setDependent(String definition, ObjectNode node) {
        switch (definition) {
            case "Namespace" -> {
                if (!Metadata.name(node).isEmpty()) {
                    Metadata.of(node)
                            .withObjectProperty("labels")
                            .put("kubernetes.io/metadata.name", Metadata.name(node));
                }
            }
            case "Secret" -> {
                ObjectJson.textMap(node.path("stringData"))
                        .forEach((key, text) -> node.withObjectProperty("data")
                                .put(key, Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8))));
                node.remove("stringData");
            }
            case "NodeStatus" -> fill(node, "allocatable", node.path("capacity"));
            case "ServiceSpec" -> service(node);
            case "ServicePort" -> {
                if (List.of("", "0").contains(node.path("targetPort").asText(""))) {
                    node.put("targetPort", node.path("port").asLong());
                }
            }
            case "LimitRangeItem" -> {
                if (is(node, "type", "Container")) {
                    fillMap(node, "default", node.path("max"));
                    fillMap(node, "defaultRequest", node.path("default"));
                    fillMap(node, "defaultRequest", node.path("min"));
                }
            }
            case "rbac.Subject" -> {
                if (is(node, "kind", "User") || is(node, "kind", "Group")) {
                    fill(node, "apiGroup", "rbac.authorization.k8s.io");
                }
            }
            case "networking.NetworkPolicySpec" ->
                fill(
                        node,
                        "policyTypes",
                        node.path("egress").isEmpty() ? List.of("Ingress") : List.of("Ingress", "Egress"));
            case "resource.ExactDeviceRequest", "resource.DeviceSubRequest" -> {
                if (is(node, "allocationMode", "ExactCount")) {
                    fill(node, "count", 1L);
                }
            }
            default -> {}
        }
    }

    /// Makes the changes that Kubernetes makes when it converts an object to its internal form.
    private static void normalize(String definition, ObjectNode node) {
        switch (definition) {
            case "NodeSpec" -> mirror(node, "podCIDR", "podCIDRs");
            case "LocalObjectReference" -> ObjectJson.withoutEmptyTexts(node);
            case "PersistentVolumeClaim" -> node.put("apiVersion", "v1").put("kind", "PersistentVolumeClaim");
            case "ServiceAccount" -> node.path("secrets").forEach(each -> ((ObjectNode) each).retain("name"));
            case "discovery.Endpoint" -> node.remove("deprecatedTopology");
            case "LoadBalancerIngress" -> {
                if (node.has("ip")) {
                    node.putIfAbsent("ipMode", node.textNode("VIP"));
                }
            }
            default -> {}
        }
    }

    /// Keeps an old single field equal to the first item of the list that has replaced it. If they
    /// disagree, the old field wins, because old clients change only that.
    private static void mirror(ObjectNode node, String single, String list) {
        if (node.has(single) && !node.get(single).equals(node.path(list).path(0))) {
            node.putArray(list).add(node.get(single));
        }
        fill(node, single, node.path(list).path(0));
    }

    private static void service(ObjectNode spec) {
        if (is(spec, "sessionAffinity", "ClientIP")) {
            fill(
                    spec.withObjectProperty("sessionAffinityConfig").withObjectProperty("clientIP"),
                    "timeoutSeconds",
                    10_800L);
        } else if (is(spec, "sessionAffinity", "None")) {
            spec.remove("sessionAffinityConfig");
        }
        if (is(spec, "type", "LoadBalancer")) {
            fill(spec, "allocateLoadBalancerNodePorts", true);
        }
        if (is(spec, "type", "ExternalName")) {
            // An unknown policy stays, so that validation rejects it.
            if (is(spec, "internalTrafficPolicy", "Cluster") || is(spec, "internalTrafficPolicy", "Local")) {
                spec.remove("internalTrafficPolicy");
            }
        } else {
            spec.putIfAbsent("internalTrafficPolicy", spec.textNode("Cluster"));
            if (!is(spec, "type", "ClusterIP") || !spec.path("externalIPs").isEmpty()) {
                fill(spec, "externalTrafficPolicy", "Cluster");
            }
        }
    }

    /// Sets a field, unless it already has a value.
    ///
    /// @param value a JSON node, which is copied, or a plain Java value
    public static void fill(ObjectNode node, String field, Object value) {
        if (!ObjectField.isSet(node.path(field)) && !(value instanceof MissingNode)) {
            node.set(
                    field,
                    switch (value) {
                        case JsonNode tree -> tree.deepCopy();
                        case String text -> node.textNode(text);
                        default -> ObjectJson.MAPPER.valueToTree(value);
                    });
        }
    }

    /// Copies entries into the map in a field, without overwriting existing keys.
    static void fillMap(ObjectNode node, String field, JsonNode entries) {
        entries.properties()
                .forEach(each -> node.withObjectProperty(field).putIfAbsent(each.getKey(), each.getValue()));
    }

    static boolean is(JsonNode node, String field, String text) {
        return node.path(field).asText("").equals(text);
    }
}
