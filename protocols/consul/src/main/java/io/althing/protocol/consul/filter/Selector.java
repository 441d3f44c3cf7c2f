package io.althing.protocol.consul.filter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.protocol.consul.http.ApiException;
import java.util.List;
import java.util.Set;

/// The path of a field in a JSON object, such as `Service.Meta.version`.
record Selector(List<String> names) {
    /// The fields that are maps with arbitrary keys. Selecting a missing key in them is not an
    /// error.
    private static final Set<String> MAPS = Set.of(
            "Meta", "NodeMeta", "ServiceMeta", "TaggedAddresses", "ServiceTaggedAddresses", "Tags", "Config", "Header");

    /// The fields that the JSON omits when they are empty. Selecting them, or anything inside them,
    /// is not an error then.
    private static final Set<String> OPTIONAL = Set.of(
            "Kind",
            "ServiceKind",
            "SocketPath",
            "ServiceSocketPath",
            "Proxy",
            "ServiceProxy",
            "Connect",
            "ServiceConnect",
            "Definition",
            "Locality",
            "ServiceLocality",
            "TaggedAddresses",
            "ServiceTaggedAddresses",
            "Partition",
            "Namespace",
            "PeerName");

    /// Returns the selected value, or JSON null if an optional field is missing.
    ///
    /// @throws ApiException if a field is missing that is not optional
    JsonNode of(JsonNode object) {
        JsonNode value = object;
        boolean mayMiss = false;
        for (String name : names) {
            mayMiss |= OPTIONAL.contains(name);
            if (!(value instanceof ObjectNode fields) || !fields.has(name)) {
                if (mayMiss) {
                    return NullNode.instance;
                }
                throw ApiException.badRequest("Selector \"" + this + "\" is not valid: there is no field " + name);
            }
            value = fields.get(name);
            mayMiss |= MAPS.contains(name);
        }
        return value;
    }

    @Override
    public String toString() {
        return String.join(".", names);
    }
}
