package io.althing.feature.kubernetes.patch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.schema.TypeSchema;
import io.althing.feature.kubernetes.schema.ValueBudget;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// Applies one strategic merge patch. It modifies both the object and the patch, so pass copies.
final class StrategicPatch {
    private static final String DIRECTIVE = "$patch";
    private static final String RETAIN_KEYS = "$retainKeys";
    private static final String DELETE_FROM = "$deleteFromPrimitiveList/";
    private static final String SET_ORDER = "$setElementOrder/";

    private final ValueBudget budget = new ValueBudget("the patch");

    ObjectNode mergeObject(ObjectNode object, ObjectNode patch, TypeSchema schema) {
        JsonNode directive = patch.remove(DIRECTIVE);
        if (directive != null) {
            return switch (directive.asText()) {
                case "replace" -> patch;
                case "delete" -> ObjectJson.object();
                default -> throw unknown(directive);
            };
        }
        retainKeys(object, patch);
        for (var field : patch.properties()) {
            String name = field.getKey();
            if (name.startsWith(SET_ORDER)) {
                String list = name.substring(SET_ORDER.length());
                mergeInOrder(object, list, patch.path(list), field.getValue(), schema.fieldOrAny(list));
            } else if (!name.startsWith(DELETE_FROM) && !patch.has(SET_ORDER + name)) {
                mergeField(object, name, field.getValue(), schema.fieldOrAny(name));
            }
        }
        for (var field : patch.properties()) {
            if (field.getKey().startsWith(DELETE_FROM)
                    && object.get(field.getKey().substring(DELETE_FROM.length())) instanceof ArrayNode list) {
                var byValue = new MergeKey("", budget);
                Map<String, Integer> deleted = byValue.positions(field.getValue());
                removeIf(list, item -> deleted.containsKey(byValue.of(item)));
            }
        }
        return object;
    }

    private void retainKeys(ObjectNode object, ObjectNode patch) {
        JsonNode keys = patch.remove(RETAIN_KEYS);
        if (keys == null) {
            return;
        }
        Set<String> retained = new HashSet<>(ObjectJson.texts(keys));
        boolean isComplete = patch.properties().stream()
                .allMatch(field -> field.getValue().isNull()
                        || field.getKey().startsWith(DELETE_FROM)
                        || field.getKey().startsWith(SET_ORDER)
                        || retained.contains(field.getKey()));
        if (!keys.isArray() || !isComplete) {
            throw ApiStatusException.badRequest(
                    "invalid patch format of retainKeys: it must list each field that the patch sets");
        }
        budget.charge(object.size());
        object.retain(retained);
    }

    private void mergeField(ObjectNode object, String name, JsonNode patch, TypeSchema schema) {
        JsonNode old = object.path(name);
        if (old instanceof ObjectNode inner && patch instanceof ObjectNode change) {
            object.set(name, hasStrategy(schema, "replace") ? change : mergeObject(inner, change, schema));
        } else if (old.isArray() && patch.isArray()) {
            object.set(name, mergeList(old, patch, schema));
        } else if (patch.isNull() || patch.has(DIRECTIVE)) {
            object.remove(name);
        } else {
            object.set(name, withoutDirectives(patch, true));
        }
    }

    /// Removes the directives, and optionally the nulls, from a patch value that is new in the
    /// object. There is no old value that they could delete.
    private static JsonNode withoutDirectives(JsonNode value, boolean dropsNulls) {
        if (value instanceof ObjectNode object) {
            object.properties()
                    .removeIf(field -> field.getValue().has(DIRECTIVE)
                            || (dropsNulls && field.getValue().isNull()));
        } else if (value instanceof ArrayNode array) {
            removeIf(array, item -> item.has(DIRECTIVE));
        }
        value.forEach(part -> withoutDirectives(part, dropsNulls));
        return value;
    }

    private static void removeIf(ArrayNode list, Predicate<JsonNode> isRemoved) {
        List<JsonNode> kept = ObjectJson.stream(list).filter(isRemoved.negate()).toList();
        list.removeAll().addAll(kept);
    }

    private static boolean hasStrategy(TypeSchema schema, String strategy) {
        return schema.keyword("x-kubernetes-patch-strategy").asText().contains(strategy);
    }

    private MergeKey keyOf(TypeSchema list) {
        return new MergeKey(list.keyword("x-kubernetes-patch-merge-key").asText(), budget);
    }

    private void mergeInOrder(ObjectNode object, String name, JsonNode patch, JsonNode order, TypeSchema schema) {
        if (!order.isArray() || !(patch.isArray() || patch.isMissingNode())) {
            throw ApiStatusException.badRequest(
                    "invalid patch format of setElementOrder: it and " + name + " must be lists");
        }
        MergeKey key = keyOf(schema);
        key.checkOrder(
                ObjectJson.stream(patch).filter(item -> !item.has(DIRECTIVE)).toList(), order, name);
        JsonNode old = object.path(name);
        if (old.isArray() || patch.isArray()) {
            JsonNode merged = !patch.isArray()
                    ? old
                    : old.isArray() ? mergeList(old, patch, schema) : withoutDirectives(patch, false);
            object.set(name, key.arrange(merged, order, old));
        }
    }

    private JsonNode mergeList(JsonNode old, JsonNode patch, TypeSchema schema) {
        if (!hasStrategy(schema, "merge")) {
            return patch;
        }
        MergeKey key = keyOf(schema);
        List<JsonNode> changes = new ArrayList<>();
        Set<String> deleted = new HashSet<>();
        boolean isReplaced = false;
        for (JsonNode item : patch) {
            switch (item.has(DIRECTIVE) ? item.get(DIRECTIVE).asText() : null) {
                case null -> changes.add(item);
                case "delete" -> deleted.add(key.of(item));
                case "replace" -> isReplaced = true;
                default -> throw unknown(item.get(DIRECTIVE));
            }
        }
        if (isReplaced) {
            return ObjectJson.array().addAll(changes);
        }
        Set<String> values = new HashSet<>();
        List<JsonNode> kept = ObjectJson.stream(old)
                .filter(item -> !deleted.contains(key.of(item)) && (item.isObject() || values.add(key.of(item))))
                .toList();
        List<JsonNode> merged = new ArrayList<>(kept);
        Map<String, Integer> positions = key.positions(kept);
        for (JsonNode change : changes) {
            Integer position = positions.putIfAbsent(key.of(change), merged.size());
            if (position == null) {
                merged.add(change);
            } else if (merged.get(position) instanceof ObjectNode item && change instanceof ObjectNode fields) {
                merged.set(position, mergeObject(item, fields, schema.items()));
            }
        }
        return key.arrange(merged, changes, kept);
    }

    private static ApiStatusException unknown(JsonNode directive) {
        return ApiStatusException.badRequest(
                "unknown patch type: " + directive.asText() + "; $patch must be replace or delete");
    }
}
