package io.althing.feature.kubernetes.builtin.table;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.resource.Resource.Column;
import java.util.function.BiFunction;
import java.util.function.Function;

/// A column of `kubectl get`, with the function that computes its cell.
///
/// @param cell takes the object and the current time in milliseconds, and returns a `String`, a
///     `Long` or a `Boolean`
public record KindColumn(Column definition, BiFunction<JsonNode, Long, Object> cell) {
    static final KindColumn NAME =
            new KindColumn(new Column("Name", "string", "name", "Name", 0), (object, _) -> Metadata.name(object));
    static final KindColumn AGE =
            timed("Age", (object, now) -> CellTexts.since(object.at("/metadata/creationTimestamp"), now));

    public void addCell(ArrayNode cells, JsonNode object, long nowMillis) {
        switch (cell.apply(object, nowMillis)) {
            case Long number -> cells.add(number.longValue());
            case Boolean flag -> cells.add(flag);
            case Object text -> cells.add(text.toString());
        }
    }

    static KindColumn timed(String name, BiFunction<JsonNode, Long, Object> cell) {
        return new KindColumn(new Column(name, "string", "", name, 0), cell);
    }

    static KindColumn column(String name, Function<JsonNode, Object> cell) {
        return timed(name, (object, _) -> cell.apply(object));
    }

    /// Returns a column that shows the text of a field.
    ///
    /// @param absent the text to show if the field is absent or empty
    static KindColumn text(String name, String pointer, String absent) {
        return column(name, object -> CellTexts.or(object.at(pointer).asText(""), absent));
    }

    static KindColumn number(String name, String pointer) {
        return column(name, object -> object.at(pointer).asLong()).typed("integer");
    }

    static KindColumn flag(String name, String pointer) {
        return column(name, object -> object.at(pointer).asBoolean()).typed("boolean");
    }

    static KindColumn size(String name, String pointer) {
        return column(name, object -> (long) object.at(pointer).size());
    }

    KindColumn typed(String type) {
        return new KindColumn(
                new Column(
                        definition.name(), type, definition.format(), definition.description(), definition.priority()),
                cell);
    }

    /// Returns a copy of this column that is shown only with `-o wide`.
    KindColumn wide() {
        return new KindColumn(
                new Column(definition.name(), definition.type(), definition.format(), definition.description(), 1),
                cell);
    }
}
