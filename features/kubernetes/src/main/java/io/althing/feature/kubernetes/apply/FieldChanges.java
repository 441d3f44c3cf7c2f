package io.althing.feature.kubernetes.apply;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.schema.TypeSchema;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The field paths in which two versions of an object differ.
///
/// @param written the paths that were added or have a new value
record FieldChanges(FieldSet written, FieldSet removed) {
    static FieldChanges between(JsonNode before, JsonNode after, TypeSchema schema, List<List<String>> ignoredFields) {
        return new FieldChanges(
                changedPaths(before, after, schema, true).withoutFields(ignoredFields),
                changedPaths(after, before, schema, false).withoutFields(ignoredFields));
    }

    /// Returns the paths that `to` has and `from` lacks. With `withChanged`, it also returns the
    /// paths whose values differ.
    private static FieldSet changedPaths(@Nullable JsonNode from, JsonNode to, TypeSchema schema, boolean withChanged) {
        if (to.equals(from)) {
            return FieldSet.EMPTY;
        }
        var parts = new FieldSet.Builder();
        boolean isOfSameShape = false;
        if (FieldStep.hasFields(to, schema)) {
            isOfSameShape = from != null && FieldStep.hasFields(from, schema);
            for (var field : to.properties()) {
                JsonNode old = from == null ? null : from.get(field.getKey());
                FieldSet changed = changedPaths(old, field.getValue(), schema.fieldOrAny(field.getKey()), withChanged);
                if (!changed.isEmpty()) {
                    parts.put(FieldStep.field(field.getKey()), changed);
                }
            }
        } else if (FieldStep.hasItems(to, schema)) {
            isOfSameShape = from != null && FieldStep.hasItems(from, schema);
            Map<String, List<JsonNode>> old = from != null && isOfSameShape ? byStep(from, schema) : Map.of();
            byStep(to, schema)
                    .forEach((step, items) -> parts.put(
                            step,
                            changedPathsOfItem(old.getOrDefault(step, List.of()), items, schema.items(), withChanged)));
        }
        boolean isReplaced = from != null && (!isOfSameShape || (from.isEmpty() && to.isEmpty()));
        return parts.build(from == null || (withChanged && isReplaced));
    }

    /// Compares the list items that have one key. An update may write several items with the same
    /// key; these are owned together, as one value.
    private static FieldSet changedPathsOfItem(
            List<JsonNode> from, List<JsonNode> to, TypeSchema schema, boolean withChanged) {
        if (to.size() == 1) {
            return changedPaths(from.size() == 1 ? from.getFirst() : null, to.getFirst(), schema, withChanged);
        }
        return from.size() < 2 || (withChanged && !from.equals(to)) ? FieldSet.LEAF : FieldSet.EMPTY;
    }

    private static Map<String, List<JsonNode>> byStep(JsonNode list, TypeSchema schema) {
        Map<String, List<JsonNode>> items = new HashMap<>();
        List<String> steps = FieldStep.items(list, schema);
        for (int i = 0; i < steps.size(); i++) {
            items.computeIfAbsent(steps.get(i), _ -> new ArrayList<>(1)).add(list.get(i));
        }
        return items;
    }
}
