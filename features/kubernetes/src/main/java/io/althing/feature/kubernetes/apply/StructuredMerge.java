package io.althing.feature.kubernetes.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.schema.TypeSchema;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Merges an applied configuration into an object, and removes the fields that its manager no
/// longer applies. Results share subtrees with the arguments.
final class StructuredMerge {
    private StructuredMerge() {}

    /// Returns the paths that a manager owns after it has applied this value.
    static FieldSet fieldsOf(JsonNode value, TypeSchema schema) {
        var parts = new FieldSet.Builder();
        if (FieldStep.hasFields(value, schema)) {
            for (var field : value.properties()) {
                JsonNode part = field.getValue();
                FieldSet below = fieldsOf(part, schema.fieldOrAny(field.getKey()));
                boolean isOwned = part.isNull()
                        || (part.isObject() && part.isEmpty())
                        || !schema.fields().containsKey(field.getKey());
                parts.put(FieldStep.field(field.getKey()), isOwned ? below.withSelf() : below);
            }
        } else if (FieldStep.hasItems(value, schema)) {
            List<String> steps = FieldStep.items(value, schema);
            Set<String> seen = new HashSet<>();
            for (int i = 0; i < steps.size(); i++) {
                parts.put(
                        steps.get(i),
                        seen.add(steps.get(i))
                                ? fieldsOf(value.get(i), schema.items()).withSelf()
                                : FieldSet.LEAF);
            }
        } else {
            return FieldSet.LEAF;
        }
        return parts.build(false);
    }

    static JsonNode merge(JsonNode live, JsonNode config, TypeSchema schema) {
        if (live.isEmpty()) {
            return config;
        }
        if (live instanceof ObjectNode object && FieldStep.hasFields(config, schema)) {
            ObjectNode merged = ObjectJson.object().setAll(object);
            config.properties()
                    .forEach(field -> merged.set(
                            field.getKey(),
                            merge(live.path(field.getKey()), field.getValue(), schema.fieldOrAny(field.getKey()))));
            return merged;
        }
        return live.isArray() && FieldStep.hasItems(config, schema) ? mergeItems(live, config, schema) : config;
    }

    /// Merges two lists item by item. The applied items take the order of the configuration. Items
    /// that exist only in the live list keep their order, and come before applied items that are
    /// new at that position.
    private static ArrayNode mergeItems(JsonNode live, JsonNode config, TypeSchema schema) {
        List<String> liveSteps = FieldStep.items(live, schema);
        List<String> configSteps = FieldStep.items(config, schema);
        Set<String> applied = new HashSet<>(configSteps);
        Map<String, JsonNode> liveItems = new HashMap<>();
        for (int i = 0; i < liveSteps.size(); i++) {
            liveItems.merge(liveSteps.get(i), live.get(i), (_, _) -> NullNode.getInstance());
        }
        Deque<String> shared =
                configSteps.stream().filter(liveItems::containsKey).collect(Collectors.toCollection(ArrayDeque::new));
        ArrayNode merged = ObjectJson.array();
        int next = 0;
        for (int i = 0; i <= liveSteps.size(); i++) {
            boolean isEnd = i == liveSteps.size();
            if (!isEnd && !applied.contains(liveSteps.get(i))) {
                merged.add(live.get(i));
            } else if (isEnd || shared.isEmpty() || liveSteps.get(i).equals(shared.peek())) {
                String last = isEnd ? null : shared.poll();
                while (next < configSteps.size()) {
                    String step = configSteps.get(next);
                    merged.add(merge(
                            liveItems.getOrDefault(step, NullNode.getInstance()), config.get(next++), schema.items()));
                    if (step.equals(last) || (last == null && !isEnd)) {
                        break;
                    }
                }
            }
        }
        return merged;
    }

    /// Removes the paths that a manager applied before, unless a manager owns them now.
    static JsonNode prune(JsonNode merged, FieldSet appliedBefore, FieldSet owned, TypeSchema schema) {
        if (appliedBefore.minus(owned).isEmpty()) {
            return merged;
        }
        FieldSet before = withParents(appliedBefore, schema);
        FieldSet all = withParents(fieldsOf(merged, schema), schema);
        FieldSet untouched = remaining(merged, before, schema);
        FieldSet kept = remaining(merged, all.minus(untouched.union(withParents(owned, schema))), schema);
        // A field without an owner, such as a default, is removed only together with its parent.
        return remove(merged, all.minus(kept).intersection(before), schema);
    }

    private static FieldSet remaining(JsonNode value, FieldSet removed, TypeSchema schema) {
        return withParents(fieldsOf(remove(value, removed, schema), schema), schema);
    }

    /// Returns the set extended by parents: each declared field is added if the set contains a path
    /// below it.
    private static FieldSet withParents(FieldSet set, TypeSchema schema) {
        var parts = new FieldSet.Builder();
        for (String step : set.steps()) {
            String name = FieldStep.nameOf(step);
            FieldSet below = withParents(set.child(step), name == null ? schema.items() : schema.fieldOrAny(name));
            parts.put(step, name != null && schema.fields().containsKey(name) ? below.withSelf() : below);
        }
        return parts.build(set.hasSelf());
    }

    /// Returns a value without the given paths. An object or a list that becomes empty is returned
    /// as a null node.
    private static JsonNode remove(JsonNode value, FieldSet removed, TypeSchema schema) {
        if (removed.isEmpty() || !value.isContainerNode()) {
            return value;
        }
        if (FieldStep.hasFields(value, schema)) {
            ObjectNode rest = ObjectJson.object();
            for (var field : value.properties()) {
                FieldSet below = removed.child(FieldStep.field(field.getKey()));
                if (!below.hasSelf()) {
                    rest.set(field.getKey(), remove(field.getValue(), below, schema.fieldOrAny(field.getKey())));
                }
            }
            return rest.isEmpty() ? NullNode.getInstance() : rest;
        }
        if (!FieldStep.hasItems(value, schema)) {
            return value;
        }
        ArrayNode rest = ObjectJson.array();
        List<String> steps = FieldStep.items(value, schema);
        for (int i = 0; i < steps.size(); i++) {
            FieldSet below = removed.child(steps.get(i));
            if (!below.hasSelf()) {
                rest.add(remove(value.get(i), below, schema.items()));
            }
        }
        return rest.isEmpty() ? NullNode.getInstance() : rest;
    }

    /// Adapts a set to a changed schema. Where a value has become atomic, the owner of a part of it
    /// becomes the owner of the whole value.
    static FieldSet adaptToSchema(FieldSet set, TypeSchema schema) {
        List<String> steps = set.steps();
        if (steps.isEmpty() || FieldStep.isAtomic(schema)) {
            return steps.isEmpty() ? set : FieldSet.LEAF;
        }
        var parts = new FieldSet.Builder();
        for (String step : steps) {
            String name = FieldStep.nameOf(step);
            parts.put(step, adaptToSchema(set.child(step), name == null ? schema.items() : schema.fieldOrAny(name)));
        }
        return parts.build(set.hasSelf());
    }
}
