package io.althing.feature.kubernetes.patch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.schema.ValueBudget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Identifies and orders the items of a list in a strategic merge patch.
///
/// @param field the field whose value identifies an item; empty if the items are scalars
record MergeKey(String field, ValueBudget budget) {
    String of(JsonNode item) {
        JsonNode key = field.isEmpty() ? item : item.path(field);
        if (!key.isValueNode()) {
            throw ApiStatusException.badRequest(
                    field.isEmpty()
                            ? "the patch merges or orders a list whose items have no merge key"
                            : "an item of a list in the patch does not contain declared merge key: " + field);
        }
        String text = key.asText();
        budget.charge(1 + text.length() / 256);
        return key.isTextual() ? '"' + text : text;
    }

    /// Returns the first position of each key.
    Map<String, Integer> positions(Iterable<JsonNode> items) {
        Map<String, Integer> positions = new HashMap<>();
        int position = 0;
        for (JsonNode item : items) {
            positions.putIfAbsent(of(item), position++);
        }
        return positions;
    }

    /// Rejects a patch whose items are not in the order of its `$setElementOrder` list.
    void checkOrder(List<JsonNode> items, JsonNode order, String list) {
        int matched = 0;
        for (JsonNode next : order) {
            if (matched < items.size() && of(items.get(matched)).equals(of(next))) {
                matched++;
            }
        }
        if (matched < items.size() && !order.isEmpty()) {
            throw ApiStatusException.badRequest(
                    "The order in patch list " + list + " doesn't match its $setElementOrder list");
        }
    }

    /// Returns the items in their final order. Items that `order` names take that order. Each other
    /// item is inserted before the first named item that it preceded in `old`, and never directly
    /// before an item that is new.
    ArrayNode arrange(Iterable<JsonNode> items, Iterable<JsonNode> order, Iterable<JsonNode> old) {
        record Ranked(JsonNode item, int wanted, int before) {}
        Map<String, Integer> wanted = positions(order);
        Map<String, Integer> before = positions(old);
        List<Ranked> named = new ArrayList<>();
        List<Ranked> others = new ArrayList<>();
        for (JsonNode item : items) {
            String key = of(item);
            var ranked = new Ranked(item, wanted.getOrDefault(key, -1), before.getOrDefault(key, -1));
            (ranked.wanted < 0 ? others : named).add(ranked);
        }
        named.sort(Comparator.comparingInt(Ranked::wanted));
        others.sort(Comparator.comparingInt(Ranked::before));
        ArrayNode arranged = ObjectJson.array();
        int next = 0;
        for (Ranked each : named) {
            while (next < others.size() && others.get(next).before >= 0 && others.get(next).before < each.before) {
                arranged.add(others.get(next++).item);
            }
            arranged.add(each.item);
        }
        others.subList(next, others.size()).forEach(each -> arranged.add(each.item));
        return arranged;
    }
}
