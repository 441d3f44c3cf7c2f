package io.althing.cli.migrate.consul;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What a source has. Each object is in the form of Consul's HTTP API.
///
/// @param registrations each with `Node` and `Address`, and perhaps a `Service` or a `Check`
record ConsulData(
        List<JsonObject> keys,
        List<JsonObject> sessions,
        List<JsonObject> queries,
        List<JsonObject> policies,
        List<JsonObject> roles,
        List<JsonObject> tokens,
        List<JsonObject> registrations) {
    ConsulData() {
        this(
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>());
    }

    /// Returns whether a key stays when the session that holds it ends. A session that is not listed
    /// has ended since the key was read, and may have deleted it.
    Predicate<JsonObject> outlivesItsSession() {
        Set<String> releasing = sessions.stream()
                .filter(session -> !text(session, "Behavior").equals("delete"))
                .map(session -> text(session, "ID"))
                .collect(Collectors.toSet());
        return key -> text(key, "Session").isEmpty() || releasing.contains(text(key, "Session"));
    }

    /// Returns a field as text; empty if there is none.
    static String text(JsonObject object, String name) {
        return object.get(name) instanceof JsonPrimitive value ? value.getAsString() : "";
    }

    /// Returns the objects of a list, or the values of a map; none for anything else.
    static List<JsonObject> objects(@Nullable JsonElement all) {
        Collection<JsonElement> elements = all instanceof JsonArray list
                ? list.asList()
                : all instanceof JsonObject map ? map.asMap().values() : List.of();
        return elements.stream().map(JsonElement::getAsJsonObject).toList();
    }

    /// Returns these fields without the empty values, which versions of Consul write in different ways.
    static JsonObject pick(JsonObject object, String... names) {
        var picked = new JsonObject();
        for (String name : names) {
            JsonElement value = object.get(name);
            // The empty values in metadata are data.
            if (value instanceof JsonObject inner && !name.endsWith("Meta")) {
                value = pick(inner, inner.keySet().toArray(String[]::new));
            }
            if (value != null
                    && !Set.of("null", "\"\"", "false", "0", "[]", "{}").contains(value.toString())) {
                picked.add(name, value);
            }
        }
        return picked;
    }
}
