package io.althing.protocol.consul.filter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.protocol.consul.http.ApiException;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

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

    /// Returns whether the selected value passes a test. If the path leads through a list, as
    /// `Checks.Status` does, it is enough that the value in one element passes.
    ///
    /// @param test gets JSON null for an optional field that is omitted, and a missing node for a key
    ///     that a map does not have
    /// @throws ApiException if a field is missing that is not optional
    boolean anyMatch(JsonNode object, Predicate<JsonNode> test) {
        return anyMatch(object, 0, false, test);
    }

    private boolean anyMatch(JsonNode value, int depth, boolean isInOptional, Predicate<JsonNode> test) {
        if (depth == names.size()) {
            return test.test(value);
        }
        String name = names.get(depth);
        if (value instanceof ArrayNode list && list.valueStream().allMatch(JsonNode::isObject)) {
            return list.valueStream().anyMatch(each -> anyMatch(each, depth, isInOptional, test));
        }
        boolean mayMiss = isInOptional || OPTIONAL.contains(name);
        if (value instanceof ObjectNode fields && fields.has(name)) {
            return anyMatch(fields.get(name), depth + 1, mayMiss || MAPS.contains(name), test);
        }

        if (!mayMiss) {
            throw ApiException.badRequest("Selector \"" + this + "\" is not valid: there is no field " + name);
        }
        boolean isKeyOfMap =
                names.subList(Math.max(0, depth - 1), names.size() - 1).stream().anyMatch(MAPS::contains);
        return test.test(isKeyOfMap ? MissingNode.getInstance() : NullNode.instance);
    }

    @Override
    public String toString() {
        return String.join(".", names);
    }
}
