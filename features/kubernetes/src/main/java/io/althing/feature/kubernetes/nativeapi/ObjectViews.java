package io.althing.feature.kubernetes.nativeapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.api.v1.ListedObject;
import io.althing.api.v1.ObjectRevision;
import io.althing.feature.kubernetes.api.ObjectChange;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.resource.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;

/// Converts objects to table rows and to YAML for display. The YAML hides the values of Secrets.
final class ObjectViews {
    private static final int CELL_MAX = 1_000;
    private static final DumpSettings YAML = DumpSettings.builder()
            .setDefaultFlowStyle(FlowStyle.BLOCK)
            .setSplitLines(false)
            .build();

    private ObjectViews() {}

    static ListedObject row(Resource resource, ObjectNode object, long nowMillis) {
        var row = ListedObject.newBuilder()
                .setNamespace(Metadata.namespace(object))
                .setName(Metadata.name(object))
                .setRevision(Metadata.revision(object));
        for (JsonNode cell : resource.cells(object, nowMillis)) {
            String text = cell.asText("");
            row.addCells(text.length() > CELL_MAX ? text.substring(0, CELL_MAX) : text);
        }
        return row.build();
    }

    static ObjectRevision revision(ApiResource type, ObjectChange change) {
        ObjectNode object = change.object().deepCopy();
        Metadata.of(object).remove(List.of("managedFields", "resourceVersion"));
        if (type.equals(ApiResource.SECRETS)) {
            hide(object.path("data"), text -> text.replace("=", "").length() * 3 / 4);
            // kubectl keeps a copy of the values in an annotation.
            hide(object.at("/metadata/annotations"), String::length);
        }
        return ObjectRevision.newBuilder()
                .setRevision(change.revision())
                .setType(change.type().name())
                .setTimeMillis(change.timeMillis())
                .setUser(change.user())
                .setYaml(new Dump(YAML).dumpToString(plain(object)))
                .build();
    }

    private static void hide(JsonNode texts, ToIntFunction<String> size) {
        if (texts instanceof ObjectNode all) {
            ObjectJson.textMap(all)
                    .forEach((key, text) -> all.put(key, "(hidden, " + size.applyAsInt(text) + " bytes)"));
        }
    }

    /// Converts a JSON tree to plain maps and lists. Fields are sorted, so that a diff does not
    /// show fields that have only moved.
    private static @Nullable Object plain(JsonNode node) {
        if (node.isObject()) {
            Map<String, @Nullable Object> fields = new TreeMap<>();
            node.properties().forEach(each -> fields.put(each.getKey(), plain(each.getValue())));
            return fields;
        } else if (node.isArray()) {
            List<@Nullable Object> items = new ArrayList<>();
            node.forEach(each -> items.add(plain(each)));
            return items;
        } else if (node.isBoolean()) {
            return node.booleanValue();
        }
        return node.isNumber() ? node.numberValue() : node.textValue();
    }
}
