package io.althing.feature.kubernetes.patch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.schema.ValueBudget;
import io.althing.store.data.Limit;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Applies the operations of RFC 6902 to a copy of one object.
final class JsonPatch {
    @Limit(of = "operations in a JSON patch", per = Limit.Per.REQUEST)
    private static final int OPERATIONS_MAX = 10_000;

    private static final Pattern INDEX = Pattern.compile("-?\\d{1,9}");

    /// Shifting this many array items costs as much of the budget as creating one value.
    private static final int SHIFTS_PER_VALUE = 256;

    private final ValueBudget budget = new ValueBudget("the patch");

    /// Holds the document in a field with the empty name, so that operations can treat the root
    /// like any other field.
    private final ObjectNode holder = ObjectJson.object();

    private record Place(JsonNode parent, String name, int depth, String pointer) {}

    JsonPatch(ObjectNode object) {
        holder.set("", object.deepCopy());
    }

    ObjectNode apply(JsonNode patch) {
        if (!patch.isArray() || !ObjectJson.stream(patch).allMatch(JsonNode::isObject)) {
            throw ApiStatusException.badRequest("error decoding patch: a JSON patch must be an array of operations");
        }
        if (patch.size() > OPERATIONS_MAX) {
            throw new ApiStatusException(
                    413,
                    "RequestEntityTooLarge",
                    "The allowed maximum operations in a JSON patch is " + OPERATIONS_MAX + ", got " + patch.size());
        }
        patch.forEach(this::run);
        if (holder.get("") instanceof ObjectNode result) {
            return result;
        }
        throw rejected("the result is not an object");
    }

    private void run(JsonNode operation) {
        JsonNode value = operation.has("value") ? operation.get("value") : NullNode.getInstance();
        switch (operation.path("op").asText()) {
            case "add" -> add(place(operation, "path"), value);
            case "remove" -> remove(place(operation, "path"));
            case "replace" -> replace(place(operation, "path"), value);
            case "move" -> {
                JsonNode moved = remove(place(operation, "from"));
                add(place(operation, "path"), moved);
            }
            case "copy" -> add(place(operation, "path"), existing(place(operation, "from")));
            case "test" -> {
                Place place = place(operation, "path");
                if (!budget.copy(value, 0).equals(Objects.requireNonNullElse(find(place), NullNode.getInstance()))) {
                    throw rejected("testing value " + place.pointer + " failed: test failed");
                }
            }
            default -> throw rejected("op must be add, remove, replace, move, copy or test");
        }
    }

    private Place place(JsonNode operation, String field) {
        String pointer = operation.path(field).asText();
        if (!operation.path(field).isTextual() || !(pointer.isEmpty() || pointer.startsWith("/"))) {
            throw rejected("the " + field + " of an operation must be a JSON pointer, such as /spec/replicas");
        }
        String[] names = pointer.split("/", ValueBudget.DEPTH_MAX + 2);
        budget.checkDepth(names.length - 1);
        var place = new Place(holder, "", 0, pointer);
        for (int i = 1; i < names.length; i++) {
            JsonNode parent = existing(place);
            if (!parent.isContainerNode()) {
                throw missing(place);
            }
            place = new Place(parent, names[i].replace("~1", "/").replace("~0", "~"), i, pointer);
        }
        return place;
    }

    /// Parses an array index. A negative index counts from the end, as in Kubernetes. Returns -1 if
    /// the index is invalid or out of range.
    private static int index(Place place, int size) {
        int index = INDEX.matcher(place.name).matches() ? Integer.parseInt(place.name) : size;
        return index >= size || index < -size ? -1 : index < 0 ? index + size : index;
    }

    private static @Nullable JsonNode find(Place place) {
        return place.parent.isArray()
                ? place.parent.get(index(place, place.parent.size()))
                : place.parent.get(place.name);
    }

    private static JsonNode existing(Place place) {
        JsonNode value = find(place);
        if (value == null) {
            throw missing(place);
        }
        return value;
    }

    private void add(Place place, JsonNode value) {
        JsonNode copy = budget.copy(value, place.depth);
        if (place.parent instanceof ArrayNode array) {
            int index = place.name.equals("-") ? array.size() : index(place, array.size() + 1);
            if (index < 0) {
                throw missing(place);
            }
            budget.charge((array.size() - index) / SHIFTS_PER_VALUE);
            array.insert(index, copy);
        } else {
            ((ObjectNode) place.parent).set(place.name, copy);
        }
    }

    /// Executes `replace`. Unlike in the RFC, it may add a missing field to an object, because
    /// Kubernetes allows that and clients rely on it.
    private void replace(Place place, JsonNode value) {
        if (place.parent instanceof ArrayNode array) {
            existing(place);
            array.set(index(place, array.size()), budget.copy(value, place.depth));
        } else {
            add(place, value);
        }
    }

    private JsonNode remove(Place place) {
        JsonNode value = existing(place);
        if (place.parent instanceof ArrayNode array) {
            budget.charge(array.size() / SHIFTS_PER_VALUE);
            array.remove(index(place, array.size()));
        } else {
            ((ObjectNode) place.parent).remove(place.name);
        }
        return value;
    }

    private static ApiStatusException missing(Place place) {
        return rejected("the object has no path " + place.pointer);
    }

    private static ApiStatusException rejected(String cause) {
        return new ApiStatusException(
                422, "Invalid", "the server rejected our request due to an error in our request: " + cause);
    }
}
